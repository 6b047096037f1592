"""The drivers for Python. The script `run` describes the steps."""
import asyncio
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from socket import IPPROTO_TCP, SO_KEEPALIVE, SOL_SOCKET, TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_USER_TIMEOUT

URI, TUNED = os.environ['URI'], 'TUNED' in os.environ
OPTIONS = {TCP_KEEPIDLE: 3, TCP_KEEPINTVL: 3, TCP_USER_TIMEOUT: 12000}


def with_query(query):
    return URI + ('&' if '?' in URI else '?') + query if TUNED else URI


def use_psycopg():
    from psycopg_pool import ConnectionPool
    uri = with_query('connect_timeout=2&keepalives_idle=3&keepalives_interval=3&tcp_user_timeout=12000')
    pool = ConnectionPool(uri, open=True)
    pool.wait()

    def run(sql):
        with pool.connection() as connection:
            connection.execute(sql)
    return lambda: run('select 1'), lambda: run('select pg_sleep(3600)'), time.sleep


async def keep_alive(connection):
    socket = connection._transport.get_extra_info('socket')
    socket.setsockopt(SOL_SOCKET, SO_KEEPALIVE, 1)
    for option in OPTIONS.items():
        socket.setsockopt(IPPROTO_TCP, *option)


def use_asyncpg():
    from asyncpg import create_pool
    asyncio.set_event_loop(asyncio.new_event_loop())
    run = asyncio.get_event_loop().run_until_complete
    pool = run(create_pool(URI, timeout=2, init=keep_alive) if TUNED else create_pool(URI))
    return (lambda: run(pool.execute('select 1')), lambda: run(pool.execute('select pg_sleep(3600)')),
            lambda seconds: run(asyncio.sleep(seconds)))


def use_redis_py():
    from redis import Redis
    settings = dict(socket_connect_timeout=2, socket_keepalive=True, socket_keepalive_options=OPTIONS) if TUNED else {}
    redis = Redis.from_url(URI, **settings)
    list(ThreadPoolExecutor(10).map(lambda _: redis.blpop('empty', 1), range(10)))
    # below its default socket timeout
    return lambda: redis.incr('count'), lambda: redis.blpop('empty', 4), time.sleep


def use_pika():
    from pika import BlockingConnection, URLParameters
    channel = None

    def query():
        nonlocal channel
        if not (channel and channel.is_open):
            channel = BlockingConnection(URLParameters(with_query('heartbeat=5&socket_timeout=2'))).channel()
            channel.confirm_delivery()
            channel.queue_declare('drivers', durable=True)
        channel.basic_publish('', 'drivers', b'message')

    def sleep(seconds):
        (channel.connection if channel.is_open else time).sleep(seconds)
    query()
    return query, lambda: sleep(3600), sleep


def main(driver, state):
    query, wait, sleep = globals()['use_' + driver.replace('-', '_')]()
    print('ready')
    while True:
        try:
            sleep(0.2)
            if state != 'idle' or os.path.exists('/tmp/lost'):
                query()
                print('ok')
            if state == 'waiting':
                wait()
        except Exception as error:
            print('error', repr(error))


main(*sys.argv[1:])
