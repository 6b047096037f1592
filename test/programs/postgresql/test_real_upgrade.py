"""A major upgrade of a primary and a replica on real servers, from POSTGRES_OLD_PROGRAMS to POSTGRES_PROGRAMS.

pg_upgrade also accepts the same version twice, which is the default.
"""
import contextlib
import os
import re
import shutil
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from cdk8s_patterns.postgresql.upgrade import catalog_bundle, changed_answers, upgrade_check, upgrade_jobs, upgrade_servers
from cdk8s_patterns.postgresql.upgrade.upgrade_volume import Volume

NEW = os.environ.get('POSTGRES_PROGRAMS', '')
OLD = os.environ.get('POSTGRES_OLD_PROGRAMS', NEW)
DATABASE = "shop's = 1"
SCHEMA = """
    create extension amcheck;
    create extension pg_stat_statements;
    create table items (id serial primary key, name text);
    insert into items (name) select repeat(md5(n::text), n % 300) from generate_series(1, 3000) n;
    create table parts (id int) partition by hash (id);
    create table part partition of parts for values with (modulus 1, remainder 0);
    insert into parts values (1);
    create unlogged table scratch (id int primary key);
    select lo_from_bytea(4711, 'large');
    vacuum items;
    update pg_attribute set attoptions = null where attoptions is not null"""
CONTENT = """
    select md5(string_agg(name, '' order by id)), lo_get(4711), bt_index_check('public.items_pkey', true),
        current_setting('server_encoding'), current_setting('data_checksums'), current_setting('wal_segment_size'), current_setting('work_mem')
      from public.items"""
# Since PostgreSQL 17, ANALYZE runs the function without the search path.
AWKWARD = """
    create function unaccent(text) returns text immutable return $1;
    create function plain(text) returns text immutable language plpgsql as 'begin return unaccent($1); end';
    create schema awkward;
    create table awkward.towns (name text);
    create index on awkward.towns (plain(name));
    insert into awkward.towns values ('Bonn');
    alter database :"DBNAME" set default_transaction_isolation = serializable;
    alter database :"DBNAME" set default_transaction_read_only = on;
    alter database :"DBNAME" set exit_on_error = on;
    alter database :"DBNAME" set statement_timeout = 1"""
SEARCHED = """
    create extension pg_trgm;
    create extension ltree;
    create function inner_words(text) returns tsvector immutable return to_tsvector('simple', $1);
    create function "Outer words"(text) returns tsvector immutable language plpgsql as 'begin return public.INNER_WORDS($1); end';
    create function wörter(text) returns tsvector immutable return inner_words($1);
    create function public.name(text) returns tsquery stable return to_tsquery($1);
    create domain document as tsvector;
    create table towns (name text, path ltree, words tsvector, body document) partition by list (name);
    create table all_towns partition of towns default;
    create index trigrams on towns using gin (name gin_trgm_ops);
    create index nested on towns using gin ("Outer words"(name));
    create index paths on towns using gist (path);
    create index composed on towns (normalize(name));
    create index on towns (lower(name));
    create index on towns using gin (words);
    create materialized view counted as select length("Outer words"(name)) from towns"""
SETTINGS = "listen_addresses = ''\nfsync = off\nautovacuum = off\nwal_level = logical\nshared_preload_libraries = pg_stat_statements\n"


def major_of(programs):
    return int(re.findall(r'\d+', subprocess.check_output([programs + '/postgres', '-V'], text=True))[0])


@unittest.skipUnless(NEW, 'POSTGRES_PROGRAMS is not set')
class RealUpgrade(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.primary = self.member('primary')
        data = self.primary.volume.data
        self.primary.run(OLD + '/initdb', '--no-sync', '-U', 'postgres', '-E', 'LATIN1', '--locale=C', '--wal-segsize=2', data)
        (data / 'postgresql.conf').write_text(SETTINGS + "unix_socket_directories = '%s'\n" % data.parent)
        self.start(self.primary, OLD)
        self.sql(self.primary, 'create database "%s"; alter system set work_mem = 7777; select pg_reload_conf()' % DATABASE, 'postgres')
        self.sql(self.primary, SCHEMA)

    def member(self, name):
        (self.folder / name).mkdir()
        servers = upgrade_servers.Servers(Volume(str(self.folder / name / 'pgdata')), OLD, NEW, major_of(NEW), str(self.folder / name))
        self.addCleanup(servers.stop, servers.volume.data)
        self.addCleanup(servers.stop_new)
        return servers

    def start(self, servers, programs):
        servers.run(programs + '/pg_ctl', 'start', '-D', servers.volume.data, '-l', servers.socket + '/log', '-o', '-k ' + servers.socket)

    def sql(self, servers, text, database=DATABASE):
        return servers.query(servers.socket, 'set search_path = public;' + text, database=database)

    def await_replay(self, replica):
        position = self.sql(self.primary, 'select pg_current_wal_lsn() - 1')
        deadline = time.monotonic() + 120
        while replica.is_replaying(position) or self.sql(self.primary, 'select state from pg_stat_replication') != 'streaming':
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.1)

    def convert(self):
        self.primary.volume.begin()
        self.primary.upgrade()
        catalog_bundle.pack(self.primary.volume)
        self.primary.volume.complete(major_of(OLD), '1')

    @contextlib.contextmanager
    def refusal(self, expected):
        yield
        with self.assertRaisesRegex(OSError, expected):
            upgrade_check.check(self.primary)
        self.assertFalse(list(self.folder.glob('primary/pgdata.*')))

    def test_a_replica_follows_the_new_primary_with_its_own_files(self):
        primary, replica = self.primary, self.member('replica')
        self.sql(primary, AWKWARD)
        self.sql(primary, 'drop extension plpgsql', 'template1')
        replica.run(OLD + '/pg_basebackup', '-RN', '-c', 'fast', '-h', primary.socket, '-U', 'postgres', '-D', replica.volume.data)
        self.start(replica, OLD)
        self.await_replay(replica)
        before = self.sql(primary, CONTENT)
        table = replica.volume.data / self.sql(primary, "select pg_relation_filepath('items')")
        inode = table.stat().st_ino
        upgrade_check.check(replica)
        checkpoint = primary.stop_old('shut down')
        while replica.is_replaying(checkpoint):
            time.sleep(0.1)
        self.assertEqual(checkpoint, replica.stop_old('shut down in recovery'))

        self.convert()
        primary.prove(['replica'])
        replica.volume.begin()
        replica.fetch(primary.socket)
        with self.assertRaisesRegex(OSError, 'wrong checksum'):
            catalog_bundle.unpack(replica.volume, 'another')
        catalog_bundle.unpack(replica.volume, catalog_bundle.digest(primary.volume))
        replica.volume.complete(major_of(OLD), '1')
        primary.stop_new()
        replica.enter_recovery()
        self.assertRegex(replica.run(NEW + '/pg_controldata', replica.volume.new), r"(?s)shut down in recovery.*ending loc's timeline: +1")
        for servers in (primary, replica):
            servers.volume.adopt()
            servers.volume.clean()
            self.start(servers, NEW)

        self.assertEqual(before, self.sql(primary, CONTENT))
        self.sql(primary, "insert into items (name) values ('new'); delete from items where id < 99; vacuum items")
        self.await_replay(replica)
        self.assertEqual(self.sql(primary, CONTENT), self.sql(replica, CONTENT))
        self.assertEqual('3', self.sql(replica, "select count(distinct tablename) from pg_stats where schemaname = 'public'"))
        self.assertEqual((inode, 1), (table.stat().st_ino, table.stat().st_nlink))
        self.sql(replica, 'select pg_promote(); insert into scratch values (1)')
        self.assertRegex(upgrade_jobs.analyze(primary), r'^ANALYZE fails for "shop.s = 1".awkward.towns \(function unaccent[^,]*: correct')
        table.unlink()
        self.assertRaisesRegex(OSError, 'can.t read .*public.items', replica.analyze)

    def test_objects_that_a_newer_version_computes_differently_are_named(self):
        if not self.sql(self.primary, "select 1 from pg_collation where collname = 'und-x-icu'"):
            self.skipTest('the old server is built without ICU')
        for provider in ("icu icu_locale 'de-DE'", 'libc'):
            name = provider.split()[0]
            self.sql(self.primary, "create database %s template template0 encoding 'UTF8' locale_provider %s" % (name, provider))
            self.sql(self.primary, SEARCHED, name)

        def named(changes, old, new):
            self.primary.old_major, self.primary.major = lambda: old, new
            return [' '.join(re.findall(r'\w+\.public[.\w]+', text)).replace('.public', '')
                    for text in changed_answers.findings(self.primary, changes)]
        self.assertEqual([], named(changed_answers.REFUSED, 16, 17))
        self.assertEqual(['icu.counted libc.counted'], named(changed_answers.WARNED, 16, 17))
        self.assertEqual(['icu.counted icu.towns.body icu.towns.words', 'icu.composed libc.composed'],
                         named(changed_answers.WARNED, 17, 18))
        self.assertEqual(['icu.nested icu.trigrams icu.paths libc.paths'], named(changed_answers.REFUSED, 16, 18))
        self.assertRaisesRegex(OSError, 'trigrams.* would miss rows', upgrade_check.check, self.primary)

    def test_the_old_server_starts_again_after_pg_upgrade(self):
        before = self.sql(self.primary, CONTENT)
        self.primary.stop_old('shut down')
        self.convert()
        self.primary.volume.revert()
        self.start(self.primary, OLD)
        self.assertEqual(before, self.sql(self.primary, CONTENT))

    def test_the_check_names_each_obstacle(self):
        """Each obstacle is found before the previous one."""
        with self.refusal('rejects the schema of .*"unknown"; in CREATE TABLE "public"."items"'):
            self.sql(self.primary, "update pg_class set reloptions = '{unknown=1}' where relname = 'items'")
        with self.refusal('libraries.*absent'):
            self.sql(self.primary, "update pg_proc set probin = 'absent' where proname = 'bt_index_check'")
        with self.refusal('libc collation C has version 1.0 in the data'):
            self.sql(self.primary, "create collation aged (provider = libc, locale = 'C');"
                                   'create index on items (left(name, 9) collate aged);'
                                   "update pg_collation set collversion = '1.0' where collname = 'aged'")
        with self.refusal('doesn\'t start: .*"absent"'):
            self.sql(self.primary, 'alter system set shared_preload_libraries = absent')
        with self.refusal('the logical slots cdc would be lost'):
            self.sql(self.primary, "select pg_create_logical_replication_slot('cdc', 'pgoutput')")
