"""The comparison of objects and roles in an import, between real servers."""
from postgresql.test_real_import import WithServers


class Equality(WithServers):
    def test_a_view_has_the_same_rows_or_the_import_is_blocked(self):
        self.old("""create role viewer bypassrls; create view everything as table items;
            alter table items enable row level security; alter view everything owner to viewer;
            grant select on items to viewer; grant select on everything to app""", 'postgres')
        options = {'user': 'postgres', 'offline': True, 'cutOver': True}
        self.assertIn('viewer would lack the attribute BYPASSRLS', self.until('blocked', **options).message)
        self.old("""alter default privileges revoke execute on functions from public;
            alter default privileges in schema public grant select on tables to reader with grant option;
            create procedure twice(out a int, b int) language sql as 'select 1';
            create procedure twice(a int, b int) language sql as 'select'""")
        self.target.sql('postgres', 'alter role viewer bypassrls')
        self.until('done', **options)
        self.assertEqual('1|f|t', self.new("""create function later() returns int return 1; create table later ();
            select count(*), has_function_privilege('reader', 'later()', 'execute'),
              has_table_privilege('reader', 'later', 'select with grant option') from everything"""))

    def test_any_difference_of_the_copy_is_named_before_writes_stop(self):
        self.old("""create extension unaccent; create role keeper; create role staff; create sequence numbers;
            create function one() returns int language sql as 'select 1'; create type mood as enum ('good');
            create view kept as select; alter view kept owner to keeper; grant select on items to staff""", 'postgres')
        one = self.until('ready', user='postgres')
        attempt = one.last_seen['claim']['attempt']
        self.target.sql(attempt, """alter function one strict; alter sequence numbers cycle; grant staff to keeper;
            alter type mood add value 'bad'; grant select (name) on items to staff""")
        self.old("""alter function unaccent(text) immutable; grant pg_read_all_stats to keeper;
            alter text search configuration english drop mapping for email""", 'postgres')
        message = self.until('blocked', user='postgres', cutOver=True).message
        for named in ('one() has another proisstrict', 'numbers (range) has another seqcycle', 'mood (bad) is added',
                      'items (name) has another attacl', 'function public.unaccent', 'configuration english has',
                      'keeper would get the privileges of staff', 'keeper would lack the privileges of pg_read_all'):
            self.assertIn(named, message)
        self.old('insert into items default values')

    def test_a_default_of_null_equals_none_after_any_change_of_the_type(self):
        self.old("""create table wide (a varchar(9) default null, b varchar(9) default null, c numeric(4) default null,
              d timestamp(0) default null, e varchar(9)[] default null, f varchar(9) default null, g int default 1);
            alter table wide alter a type text, alter b type varchar, alter c type numeric, alter d type timestamp,
              alter e type varchar[], alter f type varchar(20)""")
        attempt = self.until('ready').last_seen['claim']['attempt']
        self.target.sql(attempt, 'alter table wide alter g drop default')
        self.assertIn('copy, default value for public.wide.g is missing:', self.until('blocked', cutOver=True).message)
        self.target.sql(attempt, 'alter table wide alter g set default 1')
        self.finish()

    def test_what_is_left_behind_is_named(self):
        self.old("""create foreign data wrapper files; create server far foreign data wrapper files;
            create user mapping for reader server far options (password 'secret');
            alter system set statement_timeout = '7min'; select pg_reload_conf()""", 'postgres')
        self.old('create table child (own int) inherits (items); alter table items add late int')
        one = self.until('blocked')
        self.assertIn('options of the user mappings for reader on far', one.message)
        self.assertRegex(str(one.last_seen['notes']), r'parameters: statement_timeout = 7min.*SELECT \*: public.child')

    def test_an_event_trigger_that_would_stop_the_end_of_the_cut_over_blocks_its_beginning(self):
        self.old("""create function refuse() returns event_trigger language plpgsql as $$begin raise 'no drops'; end$$;
            create event trigger refuse on sql_drop execute procedure refuse()""", 'postgres')
        self.assertIn('no drops): disable the event trigger', self.until('blocked', cutOver=True).message)
        self.assertEqual('', self.old("insert into items default values; select to_regnamespace('cdk8s_import')"))

    def test_the_identifiers_before_major_upgrades_are_read(self):
        (self.target.folder / 'data/upgraded-from').write_text('16 4711\n')
        self.assertIn('4711', self.process().target.observe()['predecessors'])
