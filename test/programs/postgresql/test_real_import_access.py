"""What surrounds the rows of an import, between real servers: users, settings, the locale, and the source's other readers."""
import re
import time

from cdk8s_patterns.postgresql import psql
from cdk8s_patterns.postgresql.controller import provisioning
from postgresql.import_servers import PROGRAMS, Server
from postgresql.situations import OPTIONS
from postgresql.test_real_import import WithServers


class Users(WithServers):
    def assert_same(self, query, old='app', new='shop'):
        self.assertEqual(self.old(query, old), self.new(query, new))

    def test_keep_their_settings_groups_and_rows(self):
        self.old("""create role visitor; create role api login noinherit in role visitor; alter role api set search_path = store;
            alter role app in database :DBNAME set work_mem = '9MB'; alter system set shop.tenant = 'one'; select pg_reload_conf()""", 'postgres')
        self.old("""create schema app; create table app.mine as select 1; grant select on items to visitor;
            create materialized view days as select '2026-01-01 20:00Z'::timestamptz::date;
            alter table items enable row level security, force row level security; create policy own on items to app, visitor using (true)""")
        options = {'user': 'postgres', 'logins': ['shop', 'api']}
        self.until('ready', **options)
        self.old("create role late role api; alter role api set datestyle = 'German'", 'postgres')
        self.finish(**options)
        self.assert_same("table mine; table days; show work_mem; show shop.tenant; select '2026-01-01 20:00Z'::timestamptz::date")
        self.assert_same('show search_path; show datestyle; set role late; set role visitor; table public.items', 'api', 'api')
        self.assertRaisesRegex(OSError, 'permission denied', self.new, 'table public.items', 'api')

    def test_block_the_import_before_it_changes_the_source_if_they_would_differ(self):
        self.old('create role analyst login', 'postgres')
        for change, undo, named in (
                ('grant pg_monitor to analyst', 'revoke pg_monitor from analyst', 'analyst would lack the role pg_monitor'),
                ('alter role app bypassrls', 'alter role app nobypassrls', 'shop would lack the attribute BYPASSRLS'),
                ('create view own as select from items where name = current_user', 'drop view own', 'declare app as the owner')):
            self.old(change, 'postgres')
            message = self.until('blocked', user='postgres', logins=['shop', 'analyst'], offline=True, cutOver=True).message
            self.old(undo, 'postgres')
            self.assertIn(named, message)
            self.assertEqual('', self.old("insert into items default values; select to_regnamespace('cdk8s_import')"))

    def test_who_own_the_database_lose_administrative_rights_with_a_note_unless_an_answer_changes(self):
        if self.source.major < 14:
            self.skipTest('the source has no pg_read_all_data')
        self.old("""create role rds_superuser createrole in role pg_monitor, pg_signal_backend, pg_read_all_data;
            create role master login createdb createrole in role rds_superuser, app;
            alter database :DBNAME owner to master; create table audit (); alter table audit owner to reader;
            create view names as select name from items; alter view names owner to master""", 'postgres')
        options = {'user': 'postgres', 'offline': True, 'cutOver': True, 'owner': 'heir', 'logins': ['heir']}
        one = self.until('blocked', **options)
        self.assertIn('heir would lack SELECT on public.audit, which', one.message)
        self.assertIn('beyond the database: CREATEDB, CREATEROLE, pg_monitor', str(one.last_seen['notes']))
        self.old('grant select on audit to master', 'postgres')
        self.until('done', **options)
        self.assertEqual('1|f', self.new("select count(*), pg_has_role('pg_monitor', 'member') from names", 'heir'))
        self.assertRaisesRegex(OSError, 'permission denied', self.new, 'create database other', 'heir')

    def test_who_own_the_database_as_postgres_without_being_a_superuser_keep_their_groups(self):
        self.source = Server(self.addCleanup, self.source.programs)
        self.source.sql('postgres', "create role rdsadmin superuser login password :'password'")
        self.source.sql('postgres', """alter role postgres rename to initial; create role rds_staff createrole;
            create role postgres login createdb createrole in role rds_staff;
            create database %s owner postgres""" % self.name, 'rdsadmin')
        self.old('create table items as select 1', 'postgres')

        self.until('done', user='rdsadmin', offline=True, cutOver=True, owner='successor', logins=['successor'])

        self.assertEqual('1|t|f', self.new(
            "select *, pg_has_role('rds_staff', 'member'), pg_has_role('postgres', 'member') from items", 'successor'))

    def test_block_the_cut_over_after_a_late_change_until_it_is_made_here_too(self):
        self.old('create role auditor login', 'postgres')
        self.until('ready', logins=['shop', 'auditor'])
        self.old('alter role auditor createrole', 'postgres')
        self.assertIn('CREATEROLE', self.until('blocked', logins=['shop', 'auditor'], cutOver=True).message)
        self.old('insert into items default values')
        self.target.sql('postgres', 'alter role auditor createrole')
        self.finish(logins=['shop', 'auditor'])

    def test_of_this_library_are_imported_at_each_level(self):
        users = [{'name': level.replace('-', ''), 'privileges': level, 'password': None} for level in ('read-only', 'replication', 'owner')]
        databases = [{'name': self.name, 'owner': 'app', 'password': None, 'users': users}]

        def provision(server):
            provisioning.provision(lambda text, variables, name='postgres': psql.run(PROGRAMS + '/psql', server.local(name), text, variables),
                                   databases, {**OPTIONS, 'databases': databases, 'imported': [self.name]})
        for server in (self.source, self.target):
            server.sql('postgres', 'create role rewinder; create role replicator')
            provision(server)
        self.until('done', cutOver=True, user='postgres', owner='app', logins=['app', *(user['name'] for user in users)])
        provision(self.target)
        for user in users:
            self.assert_same('select current_user, * from items', user['name'], user['name'])


class Databases(WithServers):
    def test_keep_their_encoding_and_locale(self):
        self.name += 'latin'
        self.source.sql('postgres', "create database %s owner app template template0 encoding 'LATIN1' locale_provider icu icu_locale 'sv'"
                        % self.name)
        self.old("create table items as select chr(n) id from unnest(array[228, 229, 90, 97]) n")
        self.until('done', cutOver=True, offline=True, declaresLocale=True)
        self.assertEqual('LATIN1 97 90 229 228'.split(), self.new('show server_encoding; select ascii(id) from items order by id').split())

    def test_arrive_with_the_objects_of_any_superuser_and_with_rows_that_violate_a_check(self):
        self.old("""create role root superuser; set role root; create foreign data wrapper files;
            create function noop() returns event_trigger language plpgsql as 'begin end';
            create event trigger noop on ddl_command_end execute function noop();
            create function total() returns bigint security definer language sql as 'select count(*) from public.items'""", 'postgres')
        self.old("""create domain small int; create table keyless (id int not null unique, n small);
            create publication inserts for table keyless; insert into keyless select n, n from generate_series(1, 5000) n;
            alter table keyless add check (id > 1) not valid; alter domain small add check (value < 9) not valid;
            create materialized view slow as select pg_sleep(3)::text""")
        ready = self.until('ready', user='postgres')
        self.assertGreaterEqual(int(re.search(r'stops writes for about (\d+) s', ready.message)[1]), 3)
        self.assertIn('public.keyless REPLICA IDENTITY USING INDEX keyless_id_key', str(ready.last_seen['notes']))
        self.old('drop publication inserts')
        self.finish(user='postgres')
        query = 'select total(), count(*), max(ctid) from keyless; select conname from pg_constraint where not convalidated order by 1'
        self.assertEqual(self.old(query), self.new(query))

    def test_are_followed_by_a_unique_index_and_keep_their_identity(self):
        self.old("""create table "Unique's" (a int not null, b text not null, n int, unique (a, b)); create table nullable (id int unique);
            insert into "Unique's" select n, n, 0 from generate_series(1, 100) n""")
        notes = str(self.until('ready').last_seen['notes'])
        self.assertEqual((False, True), ('Unique' in notes, 'nullable' in notes))
        # a changed schema ends the first attempt
        self.old('create table later (id int primary key)')
        self.until('ready')
        self.old("""update "Unique's" set n = 1, a = -a where a < 9; delete from "Unique's" where a > 90""")
        self.finish()
        query = """select count(*), sum(n), min(a) from "Unique's"; select count(*) from pg_class where relreplident = 'i'"""
        self.assertEqual([['90|8|-8', '0']] * 2, [self.old(query).split(), self.new(query).split()])

    def test_report_the_error_after_any_number_of_warnings(self):
        script = "set client_min_messages = warning; do $$ begin for i in 1..99 loop raise warning 'old'; end loop; raise 'broken'; end $$"
        self.assertRaisesRegex(OSError, '^ERROR: broken$', self.process().target.session.sql, script)

    def test_stay_readable_for_subscribers_and_dumps(self):
        self.old('create publication everything for all tables', 'postgres')
        self.target.sql('postgres', 'create database reader')
        self.target.sql('reader', "create table items (id int primary key, name text); create subscription reader connection '%s' "
                                  'publication everything' % self.source.local(self.name))
        self.until('ready', user='postgres')
        self.source.run('pg_dump', self.source.local(self.name, 'app'))
        self.old('insert into items default values')
        self.until('done', user='postgres', cutOver=True)
        self.source.run('pg_dump', self.source.local(self.name, 'app'))
        deadline = time.monotonic() + 30
        while self.target.sql('reader', 'select count(*) from items') != '2':
            self.assertLess(time.monotonic(), deadline)
        self.assertEqual('0', self.target.sql('reader', "select apply_error_count from pg_stat_subscription_stats where subname = 'reader'"))

    def test_continue_with_the_claim_in_a_table_as_the_release_3786d1e9_has_kept_it(self):
        for action in ('copy', 'fence', 'seal'):
            self.until(action, cutOver=True)
            self.old("""begin read write; create table cdk8s_import.old as table cdk8s_import.claim; drop view cdk8s_import.claim;
                alter table cdk8s_import.old rename to claim; comment on schema cdk8s_import is null; commit""", 'admin')
        self.finish()
        self.assertEqual(0, self.copies())
