// Prints the result of the query in its argument.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/jackc/pgx/v5"
)

func main() {
	background := context.Background()
	connection, err := pgx.Connect(background, os.Getenv("URI"))
	if err != nil {
		log.Fatal(err)
	}
	defer connection.Close(background)
	var result string
	if err := connection.QueryRow(background, os.Args[1]).Scan(&result); err != nil {
		log.Fatal(err)
	}
	fmt.Println(result)
}
