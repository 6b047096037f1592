"""Clients of Valkey that report what they see, for a comparison with and without the proxy.

    healthy.py get              sends one command, and prints how long it took to fail
    healthy.py give-up N KEY    N clients increment a key, and give up after a second. Prints how many got a reply
    healthy.py count KEY        prints the key, and deletes it
    healthy.py wait             waits for a reply that never comes, and prints when the connection was closed
"""
import os
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

PORT = 6379


def send(*words, timeout=None):
    """Logs in and sends a command in one packet, as drivers with a pipeline do. Returns the connection."""
    connection = socket.create_connection((os.environ['HOST'], PORT), timeout)
    login = 'AUTH %s %s' % (os.environ['USERNAME'], os.environ['PASSWORD'])
    connection.sendall(('%s\r\n%s\r\n' % (login, ' '.join(words))).encode())
    return connection


def seconds_until_closed(*words):
    started = time.monotonic()
    try:
        with send(*words) as connection:
            while connection.recv(1024):
                print('connected', flush=True)
    except OSError:
        pass
    return time.monotonic() - started


def give_up(_):
    try:
        with send('INCR', sys.argv[3], timeout=1) as connection:
            return bool(connection.recv(1024))
    except OSError:
        return False


if sys.argv[1] == 'get':
    print('%.2f' % seconds_until_closed('GET', 'page'))
elif sys.argv[1] == 'give-up':
    count = int(sys.argv[2])
    print(sum(ThreadPoolExecutor(count).map(give_up, range(count))))
elif sys.argv[1] == 'count':
    replies = send('GETDEL', sys.argv[2]).makefile()
    replies.readline()
    print(0 if replies.readline().startswith('$-1') else replies.readline())
else:
    seconds_until_closed('BLPOP', 'nothing', '0')
    print('closed at %d' % (time.time() * 1000), flush=True)
