"""An app that inserts rows. Each acknowledged one is a line of its log: the time, the server's major version, and the row."""
import os
import pathlib
import signal
import time
import uuid

import psycopg2

signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
while True:
    try:
        connection = psycopg2.connect(os.environ['DATABASE_URL'], connect_timeout=2, tcp_user_timeout=5000)
        # overrides default_transaction_read_only, as some drivers do
        connection.readonly = False
        while True:
            tag = uuid.uuid4().hex
            with connection, connection.cursor() as cursor:
                cursor.execute('insert into items (tag) values (%s); update keyless set writes = writes + 1', [tag])
            print('ack', time.time(), connection.server_version // 10000, tag, flush=True)
            pathlib.Path('/tmp/ready').touch()
            time.sleep(0.01)
    except psycopg2.Error as error:
        print('error', *str(error).split(), flush=True)
        time.sleep(0.5)
