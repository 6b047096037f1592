"""Loads real dumps. POSTGRES_PROGRAMS names the bin directory of PostgreSQL 16 or newer. Not as root."""
import gzip
import json
import os
import subprocess
import sys
import tempfile
import unittest

from local_servers import free_ports
from programs import PROGRAMS as LIBRARY

PROGRAMS = os.environ.get('POSTGRES_PROGRAMS', '')
MAIN = ('import json, os, sys; from cdk8s_patterns.postgresql.dumps.load import main\n'
        'code = main(json.loads(sys.argv[1]), sys.stdin.buffer); sys.stderr.flush(); os._exit(code)')
SOURCE = r"""
    create extension citext; create extension pg_stat_statements;
    create publication everything for all tables;
    set role "old owner";
    create schema audit;
    create type mood as enum ('good', 'bad');
    create domain positive as int check (value > 0);
    create table orders (id serial primary key, note citext default ' DROP DEFAULT;', mood mood, amount positive);
    create table audit.lines (id int generated always as identity, "order" int references orders)
        partition by range (id);
    create table audit.early partition of audit.lines default;
    create statistics both_columns on id, amount from orders;
    create materialized view totals as select count(*) from orders;
    create function secret() returns int security definer begin atomic select 1; select case when true then 2 end; end;
    create function touch() returns trigger language plpgsql
        as E'begin\nGRANT SELECT ON orders TO public;\nreturn new; end';
    create aggregate total (int) (sfunc = int4pl, stype = int);
    revoke all on function secret from public;
    insert into orders (note) select E'\\.\nCOMMIT;\n' || md5(n::text) from generate_series(1, 3000) n;
    select lo_from_bytea(4711, 'large');
    grant select on orders to analyst;
    alter default privileges grant select on tables to analyst;
"""
STATE = """select md5(string_agg(note, '' order by id)), lo_get(4711), secret(),
    has_function_privilege('reader', 'secret()', 'execute'),
    has_table_privilege('reader', 'audit.lines', 'select'), to_regclass('leftover'),
    (select count(*) from totals) from orders"""


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class RealLoad(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        data = folder.name + '/data'
        cls.environment = {'PATH': PROGRAMS + os.pathsep + os.defpath, 'PGPORT': str(free_ports(1)[0]), 'PGHOST': data,
                           'PGUSER': 'postgres', 'PYTHONPATH': LIBRARY}
        cls.call('initdb', '-N', '-U', 'postgres', '-E', 'UTF8', '--locale=C', '--auth-host=scram-sha-256', '-D', data)
        cls.call('pg_ctl', 'start', '-D', data, '-l', data + '/log', '-o', '-F -h 127.0.0.1 -k ' + data)
        cls.addClassCleanup(cls.call, 'pg_ctl', 'stop', '-D', data)
        cls.sql('''create role "old owner"; create role analyst; create role reader;
                   create role shop login password 'secret';
                   create database source owner "old owner";''', 'postgres')
        cls.sql(SOURCE, 'source')

    def setUp(self):
        self.sql('drop database if exists shop; create database shop owner shop', 'postgres')
        self.sql('alter default privileges for role shop grant select on tables to reader')

    @classmethod
    def call(cls, *command, text=''):
        return subprocess.run(command, input=text.encode(), env=cls.environment, capture_output=True, check=True).stdout

    @classmethod
    def sql(cls, text, database='shop'):
        return cls.call('psql', '-XAtq', '--set=ON_ERROR_STOP=1', database, text=text).decode().strip()

    def load(self, dump, replace=True):
        has_tables = self.sql("select count(*) from pg_tables where schemaname = 'public'") != '0'
        settings = json.dumps({'database': 'shop', 'owner': 'shop', 'password': 'secret', 'replace': replace,
                               'hasTables': has_tables, 'stopsAt': [], 'writeMarker': 'set role none'})
        frames = (b'%d\n%s' % (len(dump), dump) if dump else b'') + b'0\ndigest\n'
        done = subprocess.run([sys.executable, '-Bc', MAIN, settings], input=frames, env=self.environment,
                              capture_output=True, timeout=60)
        return {0: 'loaded', 3: 'unchanged'}.get(done.returncode), done.stderr.decode()

    def test_each_format_replaces_the_data_and_belongs_to_the_owner(self):
        digest = self.sql("select md5(string_agg(note, '' order by id)) from orders", 'source')
        for options, pack in [
            ([], bytes), ([], gzip.compress), (['-Fc'], bytes), (['-Fc', '-Z0'], gzip.compress), (['--clean'], bytes),
            (['--clean', '--if-exists', '--create'], bytes), (['--inserts', '--quote-all-identifiers'], bytes),
            (['--use-set-session-authorization', '--disable-dollar-quoting'], bytes),
        ]:
            with self.subTest(options=options, pack=pack):
                self.sql('create table leftover (id serial)')

                result, messages = self.load(pack(self.call('pg_dump', *options, 'source')))

                self.assertEqual('loaded', result, messages)
                self.assertIn('left out: grants, owners, pg_stat_statements, publications and subscriptions', messages)
                self.assertEqual(digest + r'|\x6c61726765|2|f|t||1', self.sql('set role shop;' + STATE))
                self.assertEqual('3001', self.sql('set role shop; insert into orders default values returning id'))

    def test_a_dump_that_is_cut_short_changes_nothing(self):
        self.sql('set role shop; create table orders (id serial); insert into orders default values')
        for dump in [self.call('pg_dump', *options, 'source') for options in ([], ['-Fc'], ['-Z6'])]:
            for share in (0, 0.01, 0.1, 0.5, 0.95):
                with self.subTest(head=dump[:5], share=share):
                    self.assertEqual('unchanged', self.load(dump[:int(len(dump) * share)])[0])
        self.assertEqual('1\n2', self.sql('table orders; insert into orders default values returning id'))

    def test_a_wrong_checksum_after_a_whole_archive_changes_nothing(self):
        dump = gzip.compress(self.call('pg_dump', '-Fc', 'source'))

        self.assertEqual('unchanged', self.load(dump[:-8] + bytes(4) + dump[-4:])[0])

    def test_a_statement_that_the_owner_may_not_run_changes_nothing(self):
        statements = b"\nreset role; select pg_catalog.pg_read_file('PG_VERSION');"
        dump = self.call('pg_dump', 'source').replace(b'\nCREATE STAT', statements + b'\nCREATE STAT')

        result, messages = self.load(dump, replace=False)

        self.assertEqual(('unchanged', ''), (result, self.sql("select to_regclass('orders')")))
        self.assertIn('permission denied for function pg_read_file', messages)

    def test_an_extension_keeps_its_schema(self):
        self.sql('create schema audit authorization shop; create extension pg_buffercache schema audit')

        self.assertEqual('loaded', self.load(self.call('pg_dump', 'source'))[0])
        self.assertEqual('audit.pg_buffercache', self.sql("select to_regclass('audit.pg_buffercache')"))
