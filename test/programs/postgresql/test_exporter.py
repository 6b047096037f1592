"""Runs the exporter against a real server, like test_real_server.py."""
import contextlib
import functools
import io
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.exporter import exporter, metric_queries
from postgresql.test_real_server import PROGRAMS, run

# Three are reserved for superusers.
MAX_CONNECTIONS, OF_APPS = 6, 3


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class Exporter(unittest.TestCase):
    def setUp(self):
        self.stack = contextlib.ExitStack()
        self.addCleanup(self.stack.close)
        folder = self.stack.enter_context(tempfile.TemporaryDirectory())
        for context in (mock.patch.dict(os.environ), mock.patch.object(exporter.QueryThread, 'start'), contextlib.redirect_stdout(io.StringIO())):
            self.stack.enter_context(context)
        self.data, self.password = folder + '/data', Path(folder, 'password')
        self.password.write_text('first')
        run('initdb', '-N', '-U', 'postgres', '-A', 'scram-sha-256', '--pwfile', self.password, '-E', 'UTF8', '--locale=C', '-D', self.data)
        options = "-F -h '' -N %d -c wal_level=logical -c max_prepared_transactions=1 -k %s" % (MAX_CONNECTIONS, self.data)
        run('pg_ctl', 'start', '-D', self.data, '-l', self.data + '/log', '-o', options)
        self.stack.callback(run, 'pg_ctl', 'stop', '-D', self.data)
        self.exporter = exporter.Exporter({'members': ['db-0', 'db-1'], 'hosts': [self.data, folder], 'psql': PROGRAMS + '/psql',
                                           'system': {'folder': folder, 'variables': {exporter.PASSWORD: 'password'}}})
        self.sql = functools.partial(self.exporter.sql, self.data)

    def scrape(self):
        self.exporter.text()
        for thread in self.exporter.threads:
            thread.collect()
        return self.exporter.text()

    def test_has_every_metric_after_a_rotation_and_while_another_member_is_down(self):
        self.sql("select pg_create_logical_replication_slot('cdc', 'pgoutput'); begin; prepare transaction 'forgotten';"
                 "create table public.orders (id serial); insert into public.orders default values; alter role postgres password 'second'")
        self.password.write_text('second')
        text = self.scrape()
        self.assertEqual([], [name for name in metric_queries.CATALOG if '\n%s{pod="db-0"' % name not in text])
        self.assertIn('state="prepared"', text)
        self.assertIn('pg_scrape_collector_success{pod="db-1",collector="sizes"} 0', text)

    def test_works_while_max_connections_is_exhausted(self):
        self.sql("create user app password 'app'")
        command = [PROGRAMS + '/psql', '-XAt', 'host=%s user=app password=app dbname=postgres' % self.data]
        for _ in range(OF_APPS):
            client = self.stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0))
            client.stdin.write(b'begin;\n')
            client.stdout.readline()
        self.assertIn('reserved', run('psql', command[-1], '-c', '', check=False).stderr)
        self.assertIn('pg_stat_activity_count{pod="db-0",datname="postgres",usename="app",state="idle in transaction"} %d' % OF_APPS, self.scrape())

    def test_finds_the_fullest_counter_of_each_database_although_only_its_column_was_widened(self):
        self.sql('create database "it\'s"')
        self.sql("create table public.orders (id serial); select setval('public.orders_id_seq', 2147483647);"
                 "alter table public.orders alter id type bigint",
                 database="it's")
        self.assertIn('pg_sequence_used_ratio{pod="db-0",datname="it\'s",sequence="public.orders_id_seq"} 1\n', self.scrape())

    def test_has_the_server_end_a_slow_query(self):
        self.assertRaisesRegex(OSError, 'statement timeout', exporter.read, self.sql, ['select pg_sleep(30)'], 1)
