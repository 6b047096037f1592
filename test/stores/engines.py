"""Starts the pods of each engine, and writes and reads words in it. Requests raise OSError until it serves.

`backups` finds the name of a backup in the key of an object. `fill` adds enough data for an upload in parts.
"""
import contextlib
import hashlib
import os

import requests
from cdk8s_patterns.valkey import resp


class Postgresql:
    name, has_log, backups = 'postgresql', True, r'/backup/[^/]+/(\d{8}-\d{6}F)/'

    def __init__(self, cluster):
        self.member = cluster.start_member()['postgresql']

    def sql(self, text):
        return self.member.run('/usr/pgsql-18/bin/psql', '-XAtq', '-h', '/run/postgresql', '-c', text, 'postgres')

    def fill(self):
        self.sql('create table words (word text); create table ballast as '
                 "select string_agg(uuid_send(gen_random_uuid()), '') as data from generate_series(1, 800000)")

    def checksum(self):
        return self.sql('select md5(data) from ballast')

    def write(self, word):
        self.sql("insert into words values ('%s')" % word)

    def words(self):
        return set(self.sql('select word from words').split())


class Mysql:
    name, has_log, backups = 'mysql', True, r'/backups/([^.]+)'

    def __init__(self, cluster):
        self.member = cluster.start_member()['mysql']

    def sql(self, text):
        return self.member.run('mysql', '--no-defaults', '-BN', '--socket=/run/mysqld/mysqld.sock', '--user=root',
                               '--password=' + self.member.variables['SUPERUSER_PASSWORD'], '-e', text)

    def fill(self):
        self.sql('create database shop; use shop; create table words (word char(20) primary key);'
                 'create table ballast (id serial primary key, data blob); insert into ballast (data) '
                 'with recursive n(i) as (select 1 union select i + 1 from n where i < 110) '
                 'select random_bytes(1024) from n, n as m')

    def checksum(self):
        return self.sql('select sum(crc32(data)) from shop.ballast')

    def write(self, word):
        self.sql("insert into shop.words values ('%s')" % word)

    def words(self):
        return set(self.sql('select word from shop.words').split())


class Valkey:
    name, has_log, backups = 'valkey', False, r'/rdb/([^.]+)'

    def __init__(self, cluster):
        cluster.start_member()
        cluster.start_controller()
        self.login = cluster.secret('orders-account-orders')

    def call(self, *command):
        client = resp.Client(('127.0.0.1', 6379), self.login['username'], self.login['password'], 30)
        with contextlib.closing(client):
            return client.call(*command)

    def fill(self):
        for number in range(200):
            self.call('HSET', 'ballast', number, os.urandom(60_000).hex())

    def checksum(self):
        return hashlib.sha256(ascii(sorted(self.call('HVALS', 'ballast'))).encode()).hexdigest()

    def write(self, word):
        self.call('SADD', 'words', word)

    def words(self):
        return set(self.call('SMEMBERS', 'words'))


class Rabbitmq:
    """A word is a policy. Definitions are too small for an upload in parts."""
    name, has_log, backups = 'rabbitmq', False, r'/definitions/([^.]+)'

    def __init__(self, cluster):
        cluster.start_member()
        cluster.start_controller()
        self.login = 'administrator', cluster.secret('orders-system')['administrator']

    def call(self, method, path, **body):
        response = requests.request(method, 'http://127.0.0.1:15672/api/' + path, json=body or None, auth=self.login)
        response.raise_for_status()
        return response

    def fill(self):
        self.call('PUT', 'vhosts/words', description=os.urandom(16).hex())

    def checksum(self):
        return self.call('GET', 'vhosts/words').json()['description']

    def write(self, word):
        self.call('PUT', 'policies/words/' + word, pattern=word, definition={'max-length': 1})

    def words(self):
        return {policy['name'] for policy in self.call('GET', 'policies/words').json()}
