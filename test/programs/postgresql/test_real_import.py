"""Imports between real servers. POSTGRES_PROGRAMS names the bin directory of the target, and POSTGRES_SOURCE_PROGRAMS that of an older source."""
import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import re
import subprocess
import tempfile
import threading
import time
import unittest

from cdk8s_patterns.postgresql import psql
from cdk8s_patterns.postgresql.controller import provisioning
from cdk8s_patterns.postgresql.importer import importer
from postgresql.import_servers import PROGRAMS, SOURCE_PROGRAMS, Server
from postgresql.situations import OPTIONS

HERE = pathlib.Path(__file__).parent
NUMBERS = itertools.count()
LEFTOVERS = """select (select count(*) from pg_publication) + count(*) from pg_replication_slots where database = current_database()"""


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class WithServers(unittest.TestCase):
    """As on RDS, the user of the source is no superuser."""

    @classmethod
    def setUpClass(cls):
        cls.source = Server(cls.addClassCleanup, SOURCE_PROGRAMS, 'wal_level = logical', "timezone = 'JST-9'")
        cls.target = Server(cls.addClassCleanup, PROGRAMS, 'max_logical_replication_workers = 7')
        cls.source.sql('postgres', "create role app login; create role reader login; create role admin login replication password :'password';"
                                   'grant app to admin')
        if cls.source.major >= 13:
            cls.source.sql('postgres', "alter system set max_slot_wal_keep_size = '128MB'; select pg_reload_conf()")

    def setUp(self):
        self.name = 'shop%d' % next(NUMBERS)
        self.source.sql('postgres', 'create database %s owner app' % self.name)
        self.old('create table items (id serial primary key, name text); insert into items default values')

    def old(self, text, user='app'):
        return self.source.sql(self.name, text, user)

    def new(self, text, user='shop'):
        return self.target.sql(self.name, text, user)

    def process(self, user='admin', source=None, owner='shop', **options):
        if self.source.major < 13 and not options.get('offline'):
            self.skipTest('the source can\'t be followed')
        config = {'name': 'new', 'programs': PROGRAMS, 'cutOver': False, 'offline': False, 'logins': ['shop'],
                  'target': self.target.binding('postgres', 'postgres'), **options}
        database = {'name': self.name, 'owner': owner, 'source': source or self.source.binding(self.name, user)}
        one = importer.import_of('ns', config, database, tempfile.mkdtemp(dir=self.target.folder))
        self.log = []
        one.log = lambda message, topic=None, level=None: self.log.append(message)
        return one

    def until(self, goal, one=None, **options):
        """Runs a new process until a phase or an action."""
        one, deadline = one or self.process(**options), time.monotonic() + 180
        while True:
            time.sleep(min(one.loop(), 0.2))
            if goal in one.step:
                return one
            self.assertTrue(one.step.phase != 'blocked' and time.monotonic() < deadline, (one.message, self.log[-5:]))

    def finish(self, **options):
        self.until('done', cutOver=True, **options)
        self.assertEqual(self.old('table items order by id'), self.new('table items order by id'))
        self.assertEqual(['0', '0'], [self.old(LEFTOVERS), self.new("select count(*) from pg_trigger where tgname = 'cdk8s_import'")])

    def copies(self):
        return sum('the tables are copied' in line for line in self.log)

    @contextlib.contextmanager
    def load(self):
        acknowledged, stop = [], threading.Event()

        def write():
            while not stop.wait(0.02):
                with contextlib.suppress(OSError):
                    acknowledged.append(self.old('begin read write; insert into items default values returning id; select pg_sleep(0.05); commit'))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(write)
            try:
                yield
            finally:
                stop.set()
        self.assertTrue(acknowledged)
        self.assertEqual(set(), set(acknowledged) - set(self.new('select id from items').split()))


class RealImport(WithServers):
    def test_all_kinds_of_tables_arrive_with_their_last_changes(self):
        self.process()
        schema, changes = (HERE / 'imported.sql').read_text().split('-- changes\n')
        self.old(schema)
        notes = '\n'.join(self.until('ready').last_seen['notes'])
        for named in ('identity are copied.*deferred.*generated_key.*keyless', 'unlogged.*cache', 'materialized.*a_second', 'users.*reader'):
            self.assertRegex(notes, named)
        self.assertNotIn('whole_row', notes)
        self.old(changes)
        self.finish()
        self.assertEqual(0, self.copies())
        for query in ('table a_second', 'table audit; table cache', 'set timezone = 0; table keyless', 'show search_path; show statement_timeout'):
            self.assertEqual(self.old(query), self.new(query))
        self.assertEqual('3\n1', self.new("insert into items default values returning id; select nextval('unused')"))
        self.assertEqual('', self.new("""select classid::regclass from pg_shdepend join pg_database d on d.oid = dbid
            where datname = current_database() and deptype = 'o' and refobjid = 'app'::regrole and classid <> 'pg_default_acl'::regclass"""))
        self.new('create table later ()')
        self.new('table items; table later', 'reader')

    def test_a_restart_after_each_step_loses_nothing_and_no_client_gets_in_early(self):
        with self.load():
            for action in ('claim', 'copy', 'fence', 'verify', 'seal'):
                claim = self.until(action, cutOver=True).last_seen['claim']
                self.assertRaisesRegex(OSError, 'does not exist', self.new, 'select')
                if claim:
                    self.assertRaisesRegex(OSError, 'too many connections', self.target.sql, claim['attempt'], 'select', 'shop')
            self.finish()
        self.assertRaisesRegex(OSError, 'imported into ns/new/', self.old, 'begin read write; truncate items', 'postgres')

    def test_an_offline_copy_has_large_objects_and_the_objects_of_the_superuser(self):
        self.old("""alter database :DBNAME owner to postgres; grant all on schema public to app; select lo_from_bytea(77, 'large');
                    create table floats as select 0.1::float8 / 3 a, 1.1::float4 b; create extension hstore""", 'postgres')
        with self.load():
            self.assertIn('is no superuser', str(self.until('ready', offline=True, user='postgres').last_seen['notes']))
            self.until('done', cutOver=True, offline=True, user='postgres')
        self.assertEqual('large', self.new("alter table floats add c hstore; select convert_from(lo_get(77), 'UTF8')"))

    def test_an_unfit_source_is_named_and_not_changed(self):
        self.old("select lo_create(0); create role limited login password :'password';"
                 'alter table items enable row level security, force row level security', 'postgres')
        self.assertRegex(self.until('blocked', user='limited').message, 'GRANT app TO limited.*BYPASSRLS.*REPLICATION.*large objects.*set offline')
        self.assertEqual('', self.old("select to_regnamespace('cdk8s_import')"))
        self.old('select lo_unlink(oid) from pg_largeobject_metadata', 'postgres')
        self.until('ready', user='postgres')
        self.old('insert into items default values', 'postgres')
        self.finish(user='postgres')

    def test_a_changed_schema_is_copied_again(self):
        for change in ('alter table items add price int', 'create index on items (name)', 'alter table items drop constraint items_pkey'):
            self.until('ready')
            self.old(change + '; insert into items default values')
            self.until('release')
        self.old("update items set name = 'x'")
        self.until('fence', cutOver=True)
        self.old('begin read write; create view late as select; commit')
        self.finish()
        self.new('table late')

    def test_an_import_that_keeps_starting_again_is_blocked_for_a_while(self):
        one = self.process()
        for number in range(4):
            self.until('ready', one)
            self.old('create table day%d (id int primary key)' % number)
        self.assertIn('the schema of the source has changed', self.until('blocked', one).message)

    def test_a_withdrawn_cut_over_lets_the_source_write_and_keeps_following(self):
        stale = self.until('verify', cutOver=True)
        self.until('ready')
        self.old('insert into items default values')
        self.until('fence', cutOver=True)
        self.assertRaisesRegex(OSError, 'has changed', stale.seal, stale.last_seen['claim'])
        self.finish()
        self.assertRaisesRegex(OSError, 'has changed', stale.release, stale.last_seen['claim'])

    def test_different_tables_are_never_opened(self):
        one = self.process(cutOver=True)
        for _ in range(2):
            self.target.sql(self.until('fence', one).last_seen['claim']['attempt'], "update items set name = 'wrong'")
        self.assertIn('tables differ in two attempts (public.items)', self.until('blocked', one).message)
        self.assertEqual('0', self.old('insert into items default values;' + LEFTOVERS))
        self.until('ready')
        self.finish()

    def test_a_failed_copy_is_reported_and_leaves_the_source_writable(self):
        self.old("""create function here() returns boolean language sql as $$ select current_database() ~ 'shop' $$;
                    alter table items add check (here()); insert into items select from generate_series(1, 100000)""")
        for offline in (True, False):
            one = self.until('blocked', cutOver=True, offline=offline)
            self.assertIn('violates check constraint', one.message)
            self.assertEqual('0', self.old('insert into items default values;' + LEFTOVERS))

    def test_a_failover_of_either_server_loses_nothing(self):
        with self.load():
            self.until('ready')
            behind = self.target.replica()
            behind.control('stop')
            self.until('verify', cutOver=True)
            self.target.fail_over(behind)
            self.until('copy', cutOver=True)
            self.until('fence', cutOver=True)
            self.source.fail_over(self.source.replica())
            self.until('seal', cutOver=True)
            self.target.fail_over(self.target.replica())
            self.finish()

    def test_a_synchronised_slot_needs_no_new_copy_after_a_failover(self):
        if self.source.major < 17:
            self.skipTest('the source has no failover slots')
        self.source = Server(self.addCleanup, SOURCE_PROGRAMS, 'wal_level = logical', 'max_slot_wal_keep_size = 1GB', 'sync_replication_slots = on')
        self.source.sql('postgres', "create role app login; select pg_create_physical_replication_slot('replica', true)")
        self.setUp()
        replica = self.source.replica('hot_standby_feedback = on', 'primary_slot_name = replica')
        self.until('ready', user='postgres')
        for _ in range(300):
            self.old('insert into items default values; select pg_log_standby_snapshot(), pg_sleep(0.2)', 'postgres')
            if replica.sql('postgres', 'select 1 from pg_replication_slots where synced and not temporary'):
                break
        self.source.fail_over(replica)
        self.old('insert into items default values')
        self.finish(user='postgres')
        self.assertEqual(0, self.copies())

    def test_the_source_gives_up_an_abandoned_slot(self):
        self.until('ready')
        self.target.control('stop')
        self.old('insert into items default values; select pg_switch_wal();' * 11 + 'checkpoint', 'postgres')
        self.target.control('start')
        self.assertIn('max_slot_wal_keep_size', self.until('release').message)
        self.finish()

    def test_the_subscription_verifies_the_server_and_gets_a_new_password(self):
        folder, data = pathlib.Path(tempfile.mkdtemp(dir=self.source.folder)), self.source.data
        subprocess.run(['openssl', 'req', '-x509', '-nodes', '-newkey', 'rsa:2048', '-subj', '/CN=127.0.0.1', '-keyout', data + '/server.key',
                        '-out', folder / 'ca.crt'], check=True, capture_output=True)
        self.old("create role rotated login replication password 'one' in role app; alter system set ssl = on;"
                 "alter system set ssl_cert_file = '%s/ca.crt'; select pg_reload_conf()" % folder, 'postgres')
        (folder / 'sslmode').write_text('verify-full')
        (folder / 'password').write_text('one')
        source = {**self.source.binding(self.name, 'rotated'), 'folder': str(folder)}
        copied = '/tmp/%sca.crt' % self.until('ready', source=source).target.prefix
        os.remove(copied)
        self.addCleanup(os.remove, copied)
        (folder / 'password').write_text('two')
        self.old("alter role rotated password 'two'; select pg_terminate_backend(pid) from pg_stat_replication", 'postgres')
        self.finish(source=source)

    def test_a_second_import_after_a_return_to_the_source_never_serves_the_first_copy(self):
        self.finish(offline=True)
        page = (HERE / '../../../docs/how-to/postgresql-import.md').read_text()
        self.target.sql('postgres', 'alter database %s rename to kept' % self.name)
        self.assertIn('has finished before', self.until('blocked', offline=True).message)
        self.old(re.findall(r"<<'SQL'\n(.*?)\nSQL", page, re.S)[1].replace('stock', self.name), 'admin')
        self.old('insert into items default values')
        self.target.sql('postgres', 'alter database kept rename to ' + self.name)
        self.assertIn('from an earlier import', self.until('blocked', cutOver=True, offline=True).message)
        self.assertRaisesRegex(OSError, 'too many connections', self.new, 'select')
        self.target.sql('postgres', 'alter database %s rename to kept' % self.name)
        self.finish(offline=True)
        self.assertEqual(['2', '1'], [self.new('select count(*) from items'), self.target.sql('kept', 'select count(*) from items')])

    def test_the_documented_commands_cancel_an_import(self):
        self.until('ready')
        in_target, in_source = re.findall(r"<<'SQL'\n(.*?)\nSQL", (HERE / '../../../docs/how-to/postgresql-import.md').read_text(), re.S)
        self.target.sql('postgres', in_target)
        self.old(in_source.replace('stock', self.name), 'admin')
        self.assertEqual(['0', ''], [self.old(LEFTOVERS), self.target.sql('postgres', "select 1 from pg_database where datname ~ 'cdk8s'")])

    def test_the_controller_provisions_a_database_only_after_its_import(self):
        def provision():
            users = [{'name': 'ro', 'privileges': 'read-only', 'password': None}]
            databases = [{'name': self.name, 'owner': 'shop', 'password': None, 'users': users}]
            provisioning.provision(lambda text, variables, name='postgres': psql.run(PROGRAMS + '/psql', self.target.local(name), text, variables),
                                   databases, {**OPTIONS, 'databases': databases, 'imported': [self.name]})
        self.target.sql('postgres', 'create role rewinder; create role replicator')
        provision()
        self.finish(offline=True)
        provision()
        self.assertEqual('1', self.new('select count(*) from items', 'ro'))

    def test_an_existing_database_is_left_alone(self):
        self.target.sql('postgres', 'create database ' + self.name)
        self.assertIn('never overwritten', self.until('blocked', cutOver=True, offline=True).message)
        self.old('insert into items default values')
