"""locks.py ROLE NAME…: `hold` takes the lock of each name, `await` reports when it is free, and `read` reads slowly.

A name that ends with `replying` has a reply on its way, and one with `running` a long statement. In Valkey, the lock
is a session that waits for a job. In RabbitMQ, it is an unacknowledged message.
"""
import os
import sys
import threading
import time

import pika
import psycopg
import pymysql
import redis

URI = os.environ['URI']
ROWS = 100


class Sql:
    def __init__(self, name):
        self.table = name.replace('-', '_')
        if URI.startswith('mysql'):
            host, user, password = (os.environ[key] for key in ('HOST', 'USERNAME', 'PASSWORD'))
            connection = pymysql.connect(host=host, user=user, password=password, database=URI.split('/')[-1],
                                         ssl={'check_hostname': False}, autocommit=True)
            self.cursor, self.sleep = connection.cursor(pymysql.cursors.SSCursor), 'do sleep(%d)'
            self.cursor.execute('set innodb_lock_wait_timeout = 3600, net_write_timeout = 3600')
        else:
            self.cursor, self.sleep = psycopg.connect(URI, autocommit=True).cursor(), 'select pg_sleep(%d)'

    def take(self):
        self.cursor.execute('create table if not exists %s (id int primary key)' % self.table)
        self.acquire()

    def acquire(self):
        self.cursor.execute('begin')
        self.cursor.execute('insert into %s values (1)' % self.table)

    def keep(self):
        while self.table.endswith(('replying', 'running')):
            self.cursor.execute(self.sleep % (3 if self.table.endswith('replying') else 3600))
        time.sleep(3600)

    def large_result(self):
        sql = ' union all '.join(["select repeat('x', 500000)"] * ROWS)
        if URI.startswith('mysql'):
            self.cursor.execute(sql)
            return iter(self.cursor)
        return self.cursor.stream(sql)


class Valkey:
    def __init__(self, name):
        self.name, self.redis = name, redis.Redis.from_url(URI, socket_timeout=None)

    def take(self):
        self.redis.client_setname(self.name)

    def acquire(self):
        while any(client['name'] == self.name for client in self.redis.client_list()):
            time.sleep(0.5)

    def keep(self):
        self.redis.blpop(self.name)


class Rabbitmq:
    def __init__(self, name):
        self.name, self.channel = name, pika.BlockingConnection(pika.URLParameters(URI)).channel()

    def take(self):
        self.channel.queue_declare(self.name, durable=True)
        self.channel.basic_publish('', self.name, b'job')
        self.acquire()

    def acquire(self):
        next(self.channel.consume(self.name))

    def keep(self):
        self.channel.connection.sleep(3600)


def play(role, name):
    def say(text):
        os.write(1, ('lock %s %s\n' % (name, text)).encode())

    session = {'redis': Valkey, 'amqp': Rabbitmq}.get(URI.split(':')[0], Sql)(name)
    if role == 'hold':
        session.take()
        say('ready')
        session.keep()
    elif role == 'await':
        say('ready')
        session.acquire()
        say('ok')
    else:
        rows = session.large_result()
        next(rows)
        say('ready')
        while not os.path.exists('/tmp/lost'):
            time.sleep(0.5)
        say('ok' if sum(1 for _ in rows) == ROWS - 1 else 'error')


for argument in sys.argv[2:]:
    threading.Thread(target=play, args=(sys.argv[1], argument)).start()
time.sleep(3600)
