"""The comparison of an import between real servers: what it reads in the pause, and which differences it finds."""
import random
import time
from unittest import mock

from cdk8s_patterns.postgresql.importer import import_changes
from postgresql.test_real_import import WithServers

# The type of a key, and two values of it.
KEYS = [
    ('text', r"E'it''s \\ \n :x \"é\" %s {0}'", "'NULL'"),
    ('char(4)', "'a'", "''"), ('numeric', '1.50', "'NaN'"), ('float8', '0.1::float8 / 3', '-0'),
    ('timestamptz', "'2020-02-03 04:05:06.789'", "'infinity'"), ('interval', "'-1 day -2 hours'", "'1 month'"), ('bytea', r"'\x005c'", "''"),
    ('citext', "'Ab'", "'c'"), ('ltree', "'a.b'", "'c'"), ('mood', "'sad'", "'glad'"), ('positive', '1', '2'), ('int[]', "'{1,NULL}'", "'{}'"),
    ('jsonb', "'null'", """'{"a": 1}'"""), ('varchar(3)', "'a '", "'a'"), ('bit(2)', "'01'", "'00'"), ('pair', "'(1,)'", "'(,)'"),
    ('int4range', "'[1,3)'", "'empty'"), ('moods', "'sad'", "'glad'"),
]
# What makes a table differ after a round has compared it: the server, and its statements.
DAMAGE = {
    'updated': ('copy', 'update {0} set n = 0 where id = 5'),
    'deleted': ('copy', 'delete from {0} where id = 5'),
    'inserted': ('copy', 'set session_replication_role = replica; insert into {0} values (0, 0)'),
    'moved': ('copy', 'update {0} set id = 0 where id = 5; delete from {0} where id = 0'),
    'truncated': ('copy', 'truncate {0}'),
    'untracked': ('copy', 'alter table {0} disable trigger all; delete from {0}'),
    'tracked_again': ('copy', 'alter table {0} disable trigger all; delete from {0}; alter table {0} enable always trigger cdk8s_import'),
    'rewritten': ('source', 'alter table {0} alter n type int using n + 1'),
    'replaced_column': ('source', 'alter table {0} drop n, add n int'),
    'unpublished': ('source', 'alter publication cdk8s_import drop table {0}; delete from {0}; alter publication cdk8s_import add table {0}'),
}
TABLE = 'create table {0} (id int primary key, n int); insert into {0} select n, n from generate_series(1, {1}) n;'


class Rounds(WithServers):
    def follow(self):
        one = self.until('ready')
        self.attempt, self.comparison = one.last_seen['claim']['attempt'], one.comparison
        self.addCleanup(one.source.unpublish)
        self.addCleanup(one.target.unsubscribe, self.attempt)
        self.patch_until_the_end(mock.patch('cdk8s_patterns.postgresql.importer.import_comparison.MAX_NAMES', 100))

    def patch_until_the_end(self, patch):
        patch.start()
        self.addCleanup(patch.stop)

    def copy(self, text):
        return self.target.sql(self.attempt, text)

    def advance(self):
        return tuple(self.comparison.advance(self.attempt))

    def differences(self):
        while not self.comparison.source.wait_for_copy(self.attempt):
            time.sleep(0.1)
        return [name.replace('public.', '') for name in self.comparison.finish(self.attempt)]

    def rows_read(self):
        """A session reports its statistics when it ends."""
        while self.old("select 1 from pg_stat_activity where application_name = 'cdk8s_import' and backend_type = 'client backend'", 'postgres'):
            time.sleep(0.1)
        return int(self.old('select sum(seq_tup_read + coalesce(idx_tup_fetch, 0)) from pg_stat_user_tables'))

    def test_the_pause_reads_only_the_changed_rows_of_a_table_with_any_key(self):
        self.old('create extension citext', 'postgres')
        self.old(TABLE.format('plain', 50000) + """
            create table two (a citext not null, "B c" int not null, n int, unique (a, "B c"));
            create table whole (id int not null, n int, unique (id) include (n)); alter table whole replica identity full;
            create table parts (id int primary key, n int) partition by range (id); create table part partition of parts default;
            insert into two select id, n from plain; insert into whole table plain; insert into parts table plain; analyze""")
        one = self.until('compare', cutOver=True)
        stop = one.source.stop_sessions

        def write_and_stop(claim):
            self.old("update plain set n = 0 where id < 9; delete from two where a = '7'; insert into whole values (0); insert into parts values (0)")
            stop(claim)
        one.source.stop_sessions = write_and_stop
        self.until('fence', one)
        before = self.rows_read()
        self.finish()
        self.assertGreater(before, 400000)
        self.assertLess(self.rows_read() - before, 100)
        self.assertEqual('', self.new("select to_regnamespace('cdk8s_import')"))

    def test_a_row_is_found_by_a_key_of_any_type(self):
        self.old("""create extension citext; create extension ltree; create type mood as enum ('sad', 'glad'); create domain moods mood;
            create domain positive int check (value > 0); create type pair as (a int, b int)""", 'postgres')
        names = ['t%02d' % index for index in range(len(KEYS))]
        self.old(''.join('create table %s (loop %s primary key, t int, key int);' % (name, key[0]) for name, key in zip(names, KEYS)))
        self.follow()
        self.assertEqual((True, []), self.advance())
        self.old(''.join('insert into %s values (%s, 1), (%s, 2);' % (name, *key[1:]) for name, key in zip(names, KEYS)))
        formats = "set datestyle = 'SQL, DMY'; set intervalstyle = sql_standard; set extra_float_digits = -3;"
        for row in (1, 2):
            self.assertEqual([], self.differences())
            # the last table has no usable key, and is compared first
            self.copy(formats + ''.join('update %s set key = 0 where t = %d;' % (name, row) for name in names[:-1]))
            self.assertEqual(names[:-1], self.differences())
            self.copy(''.join('update %s set key = null;' % name for name in names))

    def test_what_changes_a_compared_table_on_one_side_is_found(self):
        self.old(''.join(TABLE.format(name, 9) for name in DAMAGE))
        self.follow()
        self.assertEqual((True, []), self.advance())
        for name, (server, statements) in DAMAGE.items():
            self.target.sql(self.attempt, statements.format(name)) if server == 'copy' else self.old(statements.format(name), 'postgres')
        self.assertEqual(['untracked'], self.differences())
        self.old('delete from untracked')
        self.assertEqual(sorted(set(DAMAGE) - {'untracked'}), self.differences())

    def test_changes_that_a_failover_of_the_copy_has_lost_are_found(self):
        self.follow()
        self.assertEqual((True, []), self.advance())
        behind = self.target.replica()
        behind.control('stop')
        self.old('insert into items default values')
        self.assertEqual([], self.differences())
        self.target.fail_over(behind)
        self.assertEqual(['items'], self.differences())

    def test_an_early_difference_never_stops_writes(self):
        self.target.sql(self.until('ready').last_seen['claim']['attempt'], "update items set name = 'wrong'")
        self.assertIn('tables differ (public.items)', self.until('release', cutOver=True).message)
        self.assertNotIn('writes are stopped', str(self.log))
        self.finish()

    def test_writes_between_any_two_statements_of_a_round_are_no_difference(self):
        self.old(TABLE.format('busy', 30))
        self.follow()
        chance, source = random.Random(1), self.comparison.source
        writes = ('update busy set n = n + 1 where id % 7 = {0} % 7', 'delete from busy where id = {0}', 'update busy set id = -id where id = {0}',
                  'insert into busy select max(abs(id)) + 1 from busy')
        process = type(source.session).process

        def write_first(*arguments, **options):
            self.old('set synchronous_commit = off;' + chance.choice(writes).format(chance.randint(1, 30)))
            return process(*arguments, **options)
        with mock.patch.object(type(source.session), 'process', write_first):
            self.assertEqual([(True, [])] * 5, [self.advance() for _ in range(5)])
        self.assertEqual([], self.differences())

    def test_more_changes_than_fit_into_a_round_take_several(self):
        self.old(TABLE.format('busy', 25))
        self.follow()
        self.patch_until_the_end(mock.patch.object(import_changes, 'MAX_KEYS', 10))
        self.advance()
        self.copy('update busy set n = n')
        self.assertEqual([(False, []), (True, [])], [self.advance(), self.advance()])
        self.copy('update busy set n = n; insert into busy values (0)')
        self.assertEqual(['busy'], self.differences())

    def test_the_import_is_not_ready_while_it_reads_a_table_again(self):
        one = self.until('ready')
        self.old('vacuum full items')
        one.next_comparison = 0
        self.until('compare', one)
        self.assertEqual('catching-up', self.until('compare', one).step.phase)
        self.assertFalse(one.comparison.is_outdated(one.last_seen['claim']['attempt']))
        self.finish()
