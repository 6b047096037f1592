"""Runs the SQL and the trials on a real server. POSTGRES_PROGRAMS names the bin directory of PostgreSQL 16 or newer. Not as root."""
import json
import os
import subprocess
import tempfile
import unittest

from cdk8s_patterns.postgresql import psql
from cdk8s_patterns.postgresql.controller import archivers, engine, logical_slots, provisioning, slot_copies
from cdk8s_patterns.postgresql.member import memory_limit, parameter_trial, start
from postgresql.situations import OPTIONS

PROGRAMS = os.environ.get('POSTGRES_PROGRAMS', '')


def database(name, owner, users=None, **options):
    return {'name': name, 'owner': owner, 'password': 'long enough', **options,
            'users': [{'name': user, 'privileges': level, 'password': None} for user, level in (users or {}).items()]}


def run(program, *arguments, check=True):
    return subprocess.run([os.path.join(PROGRAMS, program), *arguments], capture_output=True, text=True, check=check)


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class RealServer(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = tempfile.TemporaryDirectory()
        cls.addClassCleanup(folder.cleanup)
        cls.data = folder.name + '/data'
        run('initdb', '-N', '-U', 'postgres', '-E', 'UTF8', '--locale=C', '-D', cls.data)
        run('pg_ctl', 'start', '-D', cls.data, '-l', cls.data + '/log', '-o', "-F -h '' -c wal_level=logical -k " + cls.data)
        cls.addClassCleanup(run, 'pg_ctl', 'stop', '-D', cls.data)
        cls.sql('create role rewinder; create role replicator')

    @classmethod
    def sql(cls, text, variables=None, database='postgres', member=None):
        return psql.run(PROGRAMS + '/psql', 'host=%s user=postgres dbname=%s' % (member or cls.data, database), text, variables).strip()

    def provision(self, *databases, **options):
        provisioning.provision(self.sql, databases, {**OPTIONS, 'databases': databases, **options})

    def login(self, user, name, text):
        return run('psql', '-XAtq', '-h', self.data, '-U', user, '-d', name, '-c', text, check=False)

    def allowed(self, user, name, *statements):
        return [self.login(user, name, text).returncode == 0 for text in statements]

    def test_privileges_cover_existing_and_future_objects_of_one_database(self):
        self.provision(database('a', 'a'), database('other', 'other'))
        self.login('a', 'a', 'create schema old; create table old.t (id serial)')
        self.provision(database('a', 'a', {'ro': 'read-only', 'rw': 'read-write', 'user': 'owner', 'cdc': 'replication'}))
        self.login('user', 'a', 'create schema new; create table new.t (id serial)')
        for user, writes, owns in (('ro', False, False), ('cdc', False, False), ('rw', True, False), ('user', True, True), ('a', True, True)):
            for table in ('old.t', 'new.t'):
                statements = (text % table for text in ('table %s', 'insert into %s default values', 'create index on %s (id)'))
                self.assertEqual([True, writes, owns], self.allowed(user, 'a', *statements), (user, table))
            self.assertEqual([False, owns], self.allowed(user, 'other', 'select') + self.allowed(user, 'postgres', 'select'))

    def test_an_owner_can_look_for_its_database_from_postgres_and_create_no_table_there(self):
        self.provision(database('seeker', 'seeker'))
        found = self.login('seeker', 'postgres', "select datname from pg_database where datname = 'seeker'")
        self.assertEqual('seeker', found.stdout.strip())
        statements = ('create table t ()', 'create temporary table t ()', 'create schema s', 'create database d')
        self.assertEqual([False] * 4, self.allowed('seeker', 'postgres', *statements))

    def test_changed_privileges_replace_the_previous_ones(self):
        for level, expected in (('owner', [True, False]), ('replication', [False, True]), ('read-only', [False, False]), ('owner', [True, False])):
            self.provision(database('b' * 63, 'b', {'changing': level}))
            self.assertEqual(expected, self.allowed('changing', 'b' * 63, 'create table t (); drop table t',
                                                    "select pg_create_physical_replication_slot('t', false, true)"))
            self.assertEqual('', self.login('changing', 'b' * 63, 'select').stderr)

    def test_the_function_of_the_pooler_survives_a_dump_and_goes_with_the_pooler(self):
        declared = database('pooled', 'pooled')
        self.provision(declared, pooler={'name': '_pooler', 'password': 'long enough', 'waits': None})
        self.sql('create database restored')
        self.sql(run('pg_dump', '-h', self.data, '-U', 'postgres', '-n', '_pooler', 'postgres').stdout, None, 'restored')
        for user, found in (('pooled', 'pooled\n'), ('postgres', ''), ('rewinder', '')):
            self.assertEqual(found, self.login('_pooler', 'restored', "select name from _pooler.verifier('%s')" % user).stdout)
        self.sql('drop database restored')
        self.provision(declared)
        self.assertEqual('', self.sql("select proname from pg_proc where proname = 'verifier'"))

    def test_manual_changes_are_preserved(self):
        declared = database('c', 'c', {'reader': 'read-only'})
        self.provision(declared)
        self.login('c', 'c', 'create table secret (); revoke select on secret from "c:read-only"; grant insert on secret to reader')
        self.sql('create role mine; grant mine to reader; alter role c createdb replication connection limit 7; alter role c set search_path = x;'
                 'grant connect on database c, template1 to public')

        def dump():
            return [line for line in run('pg_dumpall', '-s', '-h', self.data, '-U', 'postgres').stdout.splitlines() if 'restrict' not in line]
        before = dump()
        self.provision(declared)
        self.assertEqual(before, dump())

    def test_removed_users_are_locked_until_they_are_declared_again(self):
        users = {'l_reader': 'read-only', 'l_admin': 'owner'}
        declared = database('l', 'l', users), database('l2', 'l2')
        self.provision(*declared)
        self.login('l_admin', 'l', 'create table t ()')
        self.sql('create role l_manual login in role "l:read-only"')

        def can_log_in():
            return [name for name in ('l', *users, 'l_manual', 'l2')
                    if self.allowed(name, 'l2' if name == 'l2' else 'l', 'select')[0]]
        self.provision(database('l', 'l'))
        self.assertEqual(['l', 'l_manual'], can_log_in())
        self.sql('alter role l_admin login')
        self.provision(database('l', 'l'))
        self.assertEqual(['l', 'l_admin', 'l_manual'], can_log_in())
        self.provision(*declared)
        self.assertEqual(['l', 'l_reader', 'l_admin', 'l_manual', 'l2'], can_log_in())
        self.assertEqual([True], self.allowed('l_reader', 'l', 'table t'))

    def test_a_user_that_waits_for_its_secret_and_a_previous_owner_are_not_locked(self):
        self.provision(database('m', 'm1', {'m_user': 'read-only'}))
        changed = database('m', 'm2', {'m_user': 'read-only'})
        for ready in ([], [{**changed, 'users': []}]):
            provisioning.provision(self.sql, ready, {**OPTIONS, 'databases': [changed]})
            self.assertEqual([True, True], self.allowed('m1', 'm', 'select') + self.allowed('m_user', 'm', 'select'))

    def test_a_user_cannot_remove_its_mark(self):
        self.provision(database('n', 'n', {'n_user': 'read-only'}))
        self.allowed('n_user', 'n', 'alter role n_user reset cdk8s_patterns.login', 'alter role n_user reset all',
                     'alter role n_user set cdk8s_patterns.login = locked')
        self.provision(database('n', 'n'))
        self.assertEqual([False], self.allowed('n_user', 'n', 'select'))

    def test_attributes_are_set_and_reset(self):
        query = "select rolconnlimit, current_setting('search_path') from pg_roles where rolname = user"
        self.provision(database('d', 'd', connectionLimit=3, searchPath=['$user', 'My "x"; \'%s \\ü']))
        self.assertEqual('3|"$user", "My ""x""; \'%s \\ü"\n', self.login('d', 'd', query).stdout)
        self.provision(database('d', 'd'))
        self.assertEqual('-1|"$user", public\n', self.login('d', 'd', query).stdout)

    def test_owner_can_be_changed_back_and_swapped_and_keeps_undeclared_databases(self):
        self.provision(database('e', 'e1'), database('f', 'f1'))
        self.sql('create database g owner e1')
        self.login('e1', 'e', 'create table t ()')
        for e, f, users in (('e2', 'f1', {}), ('e1', 'f1', {'e3': 'owner'}), ('e3', 'f1', {'e1': 'owner'}), ('f1', 'e3', {'e1': 'read-only'})):
            self.provision(database('e', e, users), database('f', f))
            self.assertEqual([e, f, 'e1'], self.sql("select datdba::regrole from pg_database where datname ~ '^[efg]$' order by datname").split())
            self.assertEqual([True], self.allowed(e, 'e', 'truncate t'))
        self.assertEqual([True, False], self.allowed('e1', 'e', 'table t', 'truncate t'))

    def test_missing_extension_is_reported_and_blocks_no_other(self):
        extensions = [{'name': 'absent'}, {'name': 'earthdistance'}, {'name': 'hstore', 'schema': 'My Ext', 'version': '1.7'},
                      {'name': 'hstore', 'version': '1.8'}]
        with self.assertRaisesRegex(OSError, '^extension absent in h: ERROR: extension "absent" is not available[^;]*$'):
            self.provision(database('h', 'h'), extensions=[{**one, 'databases': ['h']} for one in extensions], parameters={'statement_timeout': '1'})
        self.assertEqual([True, True], self.allowed('h', 'h', 'select public.earth()', 'select "My Ext".hstore(\'a\', \'b\')'))
        self.assertEqual('1.8', self.sql("select extversion from pg_extension where extname = 'hstore'", database='h'))

    def test_slot_is_created_and_restored_with_its_changes(self):
        synchronizes = int(self.sql('show server_version_num')) >= 170000
        slot = {'name': 's', 'anchor': 's_anchor' if synchronizes else 's', 'database': 'i', 'plugin': 'pgoutput', 'publication': 'p',
                'allTables': False}

        def maintain():
            for _ in range(4):
                action = logical_slots.action_on_primary(slot, json.loads(self.sql(logical_slots.SLOTS)))
                if action:
                    logical_slots.execute(self.sql, {'logicalSlots': [slot]}, None, 's', action)
            self.assertIsNone(action)
        self.provision(database('i', 'i'))
        maintain()
        self.login('i', 'i', 'create table t (id int); alter publication p add table t; insert into t values (1)')
        for name in ('s', 's_anchor') if synchronizes else ():
            self.sql("select pg_drop_replication_slot('%s')" % name)
            maintain()
        self.assertEqual('1', self.sql("select count(*) from pg_logical_slot_peek_binary_changes('s', null, null, 'proto_version', '1', "
                                       "'publication_names', 'p') where chr(get_byte(data, 0)) = 'I'", database='i'))

    def test_slot_is_copied_only_to_a_replica_that_lacks_it(self):
        replica = self.data + '-replica'
        run('pg_basebackup', '-NR', '-c', 'fast', '-h', self.data, '-U', 'postgres', '-D', replica)
        os.unlink(replica + '/.s.PGSQL.5432.lock')
        run('pg_ctl', 'start', '-D', replica, '-l', replica + '/log', '-o', "-F -h '' -c wal_level=logical -k " + replica)
        self.addCleanup(run, 'pg_ctl', 'stop', '-D', replica)
        self.sql("select pg_create_logical_replication_slot('copied', 'pgoutput')")
        slot_copies.install(self.sql, replica, ['copied'])
        for member in (self.data, replica):
            self.assertRaises(OSError, slot_copies.install, self.sql, member, ['copied'])
        run('pg_ctl', 'restart', '-D', replica, '-l', replica + '/log')
        self.assertEqual(*(json.loads(self.sql(logical_slots.SLOTS, member=member))['copied'] for member in (self.data, replica)))

    def test_has_no_backlog_without_archiving(self):
        self.assertEqual({'bytes': 0, 'seconds': 0, 'error': None, 'available': None}, json.loads(self.sql(archivers.BACKLOG)))

    def test_reads_the_system_identifier(self):
        self.assertEqual(self.sql('select system_identifier from pg_control_system()'), start.system_identifier(self.data))

    def test_reads_the_bootstrap_settings(self):
        found = json.loads(self.sql(engine.PRIMARY_STATE))['initdb']
        self.assertEqual(['UTF8', 'C', None, '16 MiB'], [found[key] for key in ('encoding', 'locale', 'icuLocale', 'walSegmentSize')])

    def test_statement_above_the_memory_limit_fails(self):
        memory_limit.apply(self.data, 64 << 20)
        with self.assertRaisesRegex(OSError, 'out of memory'):
            self.sql("select length(repeat('x', 100000000))")

    def test_trial_replaces_rejected_parameters(self):
        def check(declared):
            return parameter_trial.check(PROGRAMS, self.data, {'declared': declared, 'defaults': {}, 'initdb': []}, lambda: True)
        valid = {'timezone': 'Europe/Berlin', 'shared_preload_libraries': 'pg_stat_statements', 'my.text': "it's \\"}
        self.assertEqual(({}, {}), check(valid))
        invalid = {'timezone': 'Mars', 'shared_preload_libraries': 'absent', 'pg_stat_statements.max': '1', 'pg_stat_statements.typo': '1',
                   'session_preload_libraries': 'absent', 'default_transaction_read_only': 'on'}
        replacements, rejected = check({**valid, **invalid})
        self.assertEqual({name: valid.get(name) for name in invalid}, replacements)
        self.assertEqual('invalid value for parameter "TimeZone": "Mars"', rejected['timezone']['error'])
