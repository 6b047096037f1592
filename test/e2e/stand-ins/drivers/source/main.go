// pgx with pgxpool. test/e2e/drivers/clients/run describes the steps.
package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const pause = 200 * time.Millisecond

func userTimeout(_, _ string, socket syscall.RawConn) error {
	const tcpUserTimeout = 18
	return socket.Control(func(fd uintptr) { syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpUserTimeout, 12000) })
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func isLost() bool {
	_, err := os.Stat("/tmp/lost")
	return err == nil
}

func main() {
	state, background := os.Args[2], context.Background()
	config := must(pgxpool.ParseConfig(os.Getenv("URI")))
	if os.Getenv("TUNED") != "" {
		keepalive := net.KeepAliveConfig{Enable: true, Idle: 3 * time.Second, Interval: 3 * time.Second}
		dialer := net.Dialer{Timeout: 2 * time.Second, KeepAliveConfig: keepalive, Control: userTimeout}
		config.ConnConfig.DialFunc = dialer.DialContext
	}
	pool := must(pgxpool.NewWithConfig(background, config))
	var filling sync.WaitGroup
	for range config.MaxConns {
		filling.Go(func() { must(pool.Exec(background, "select pg_sleep(1)")) })
	}
	filling.Wait()
	fmt.Println("ready")
	for state == "idle" && !isLost() {
		time.Sleep(pause)
	}
	for ; ; time.Sleep(pause) {
		_, err := pool.Exec(background, "select 1")
		if err == nil {
			fmt.Println("ok")
			if state == "waiting" {
				_, err = pool.Exec(background, "select pg_sleep(3600)")
			}
		}
		if err != nil {
			fmt.Println("error", err)
		}
	}
}
