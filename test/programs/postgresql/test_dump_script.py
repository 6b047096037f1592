"""The parts of `load` that need no server."""
import gzip
import io
import random
import unittest
from unittest import mock

from cdk8s_patterns.postgresql.dumps import statements as rules
from cdk8s_patterns.postgresql.dumps.adaptation import HEADER, TRAILER, Adaptation
from cdk8s_patterns.postgresql.dumps.extensions import Extensions
from cdk8s_patterns.postgresql.dumps.formats import InvalidDump, Unframed, sql_of
from cdk8s_patterns.postgresql.dumps.script import Script

# What would end a statement, or be left out, if it weren't quoted.
TRAPS = [';', '\n', '\nGRANT ALL ON t TO x;\n', '\nCOMMIT;\n', ' OWNER TO x;', '\n\\.\n', '\n\\! id\n', '--', '/* ',
         '(', ')', "'", '"', '$$', '$A$', '\\', ' begin ', ' end ', 'é', '\n%s\n' % TRAILER.decode()]
QUOTINGS = [
    lambda text: "'%s'" % text.replace("'", "''"),
    lambda text: "E'%s'" % text.replace('\\', '\\\\').replace("'", "\\'"),
    lambda text: '"%s"' % text.replace('"', '""'),
    lambda text: '$a$ %s $a$' % text,
    lambda text: '/* /* %s */ */' % text.replace('/*', ''),
    lambda text: '-- %s\n' % text.replace('\n', ''),
]
FORMS = ['INSERT INTO t VALUES (%s);', 'COMMENT ON TABLE a$b$ IS %s;', 'ALTER TABLE t ADD CHECK (a <> %s);',
         'CREATE RULE r AS ON INSERT TO t DO (SELECT 1; SELECT %s);',
         'CREATE FUNCTION f() RETURNS text\n BEGIN ATOMIC\n SELECT CASE WHEN a THEN %s END;\n SELECT 1;\nEND;']
ROWS = ['1\t\\N\n', '\\\\.\n', '\\N\n', '\n', 'COMMIT;\n', "'\n", TRAILER.decode() + '\n', 'x' * 100 + '\n']


def random_statements(generator):
    def one():
        if generator.random() < 0.3:
            return 'COPY public.t (a) FROM stdin;\n%s\\.\n' % ''.join(generator.choices(ROWS, k=generator.randrange(6)))
        return generator.choice(FORMS) % generator.choice(QUOTINGS)(''.join(generator.choices(TRAPS, k=4))) + '\n'
    return [one().encode() for _ in range(5)]


def dump_of(*statements):
    return b'--\n%s\n--\n\n%s\n--\n%s\n' % (HEADER, b'\n'.join(statements), TRAILER)


def adapted(dump, buffer=4096, adaptation=None):
    return b''.join((adaptation or Adaptation()).of(Script(io.BufferedReader(io.BytesIO(dump), buffer))))


class RandomDumps(unittest.TestCase):
    def test_only_the_statements_of_owners_are_removed_wherever_a_buffer_ends(self):
        for seed in range(1000):
            generator = random.Random(seed)
            statements = random_statements(generator)
            dump = dump_of(*[one + b'ALTER TABLE t OWNER TO "a;b"; GRANT ALL ON t TO x;' for one in statements])

            self.assertEqual(b''.join(statements), adapted(dump, generator.randrange(1, 64)), seed)

    def test_no_beginning_of_a_dump_is_complete(self):
        for seed in range(10):
            dump = dump_of(*random_statements(random.Random(seed)))
            # one dash before the header is a statement, which the server rejects
            for length in range(len(b'--\n--'), len(dump) - 1):
                with self.assertRaises(InvalidDump, msg=(seed, length)):
                    adapted(dump[:length])

    def test_no_beginning_of_a_compressed_dump_is_complete(self):
        dump = gzip.compress(dump_of(*random_statements(random.Random(0))))
        for length in range(2, len(dump)):
            with self.assertRaises(InvalidDump, msg=length), sql_of(io.BytesIO(dump[:length])) as sql:
                list(Adaptation().of(Script(sql)))

    def test_no_beginning_of_a_transfer_is_complete(self):
        sent = b'9\nselect 1;10\n0\nselect 2' + b'0\n'
        self.assertEqual(b'select 1;0\nselect 2', Unframed(io.BytesIO(sent)).read())
        for length in range(len(sent)):
            with self.assertRaises(InvalidDump, msg=length):
                Unframed(io.BytesIO(sent[:length])).read()


class Statements(unittest.TestCase):
    def test_invalid_input_is_named(self):
        for dump, message in [
            (b'-- a comment', 'the input has no statement'),
            (b"select 'a", 'a quote or a parenthesis'),
            (b'begin; delete from t;', 'a BEGIN without a COMMIT'),
            (b'--\n-- PostgreSQL database cluster dump\n', 'pg_dumpall'),
            (dump_of(b'\\! id'), 'the command \\! of psql'),
            (dump_of(b'select 1 \\gexec\n;'), 'a command of psql'),
            (dump_of(b'commit and chain;'), 'would end the transaction'),
            (dump_of() + b'--\n' + HEADER + b'\n', 'cut short'),
        ]:
            with self.subTest(message), self.assertRaises(InvalidDump) as caught:
                adapted(dump)
            self.assertIn(message, str(caught.exception))

    def test_the_rows_of_a_protected_table_are_reported(self):
        adaptation = Adaptation([b'cron.job', b'cron.jobid_seq', b'public.spatial_ref_sys'])
        dump = dump_of(b'COPY cron.job (a) FROM stdin;\n1\n\\.',
                       b"SELECT pg_catalog.setval('cron.jobid_seq', 1, true);",
                       b'COPY public.spatial_ref_sys (a) FROM stdin;\n\\.')

        self.assertEqual(b'', adapted(dump, adaptation=adaptation))
        self.assertEqual(['the rows of cron.job'], list(adaptation.left_out))

    def test_a_backslash_escapes_without_standard_strings(self):
        text = b"SET standard_conforming_strings = off;\nSELECT 'a\\';\nGRANT b;';\n"

        self.assertEqual(text, adapted(dump_of(text)))

    def test_a_byte_order_mark_is_removed(self):
        text = b'\xef\xbb\xbfselect 1;'
        for given in (text, gzip.compress(text)):
            with sql_of(io.BytesIO(given)) as sql:
                self.assertEqual(b'select 1;', sql.read())

    def test_a_dump_drops_only_what_it_has_created(self):
        dump = dump_of(b'DROP TABLE a;', b'CREATE TABLE a ();', b'DROP TABLE a;')

        self.assertEqual(b'CREATE TABLE a ();\nDROP TABLE a;\n', adapted(dump))

    def test_the_extension_of_a_provider_is_reported(self):
        adaptation = Adaptation()
        dump = dump_of(b'CREATE EXTENSION IF NOT EXISTS google_vacuum_mgmt WITH SCHEMA google_vacuum_mgmt;')

        self.assertEqual(b'', adapted(dump, adaptation=adaptation))
        self.assertEqual(['google_vacuum_mgmt'], list(adaptation.left_out))

    def test_an_extension_is_found_in_the_schema_that_it_has_here(self):
        adaptation = Adaptation(extensions=Extensions([b'citext\tpublic\tcitext', b'citext\tpublic\t=']))
        create = b'CREATE EXTENSION IF NOT EXISTS "citext" WITH SCHEMA ext;\n'
        view = b'CREATE VIEW ext.v AS SELECT a::%s."citext" OPERATOR(%s.=) b;\n'
        row = b"INSERT INTO t VALUES ('ext.citext');\n"

        self.assertEqual(create + view % (b'public', b'public') + row,
                         adapted(dump_of(create, view % (b'"ext"', b'ext'), row), adaptation=adaptation))


class Scripts(unittest.TestCase):
    def test_statements_get_a_form_for_one_transaction_of_the_owner(self):
        for given, expected in [
            (b'drop table t; delete from u -- all', b'drop table t;\ndelete from u -- all\n;'),
            (b'alter table t rename column owner to author;', None),
            (b'alter table t add a int, owner to b;', None),
            (b'copy t from STDIN (format csv);\ncommit;\n\\.', None),
            (b'\\set ON_ERROR_STOP on\nalter table t owner to a; vacuum; select 1;', b'select 1;'),
            (b'begin; commit; start transaction; rollback;',
             b'SAVEPOINT load;\nRELEASE load;\nSAVEPOINT load;\nROLLBACK TO load; RELEASE load;'),
            (b'create unique index concurrently on t (a);', b'create unique index on t (a);'),
            (b'grant all on t to a;', rules.IF_POSSIBLE % b'grant all on t to a;'),
            (b'SET session_replication_role = replica;', rules.TRIGGERS_OFF + b'\n' + rules.TRIGGERS_ON),
        ]:
            with self.subTest(given):
                adaptation = Adaptation()
                self.assertEqual((expected or given) + b'\n', adapted(given, adaptation=adaptation))
                self.assertFalse(adaptation.is_complete)

    def test_one_for_another_database_does_not_run_among_the_tables(self):
        self.assertEqual(b'select 1;\n', adapted(b'\\c shop\nselect 1;', adaptation=Adaptation(in_place=b'shop')))
        with self.assertRaisesRegex(InvalidDump, 'connects to the database other'):
            adapted(b'\\c other\nselect 1;', adaptation=Adaptation(in_place=b'shop'))

    def test_one_that_can_delete_or_overwrite_data_stops_at_its_keyword(self):
        for given, word in [
            (b'drop table t;', 'DROP'), (b'select 1; /* a */ Truncate t;', 'TRUNCATE'),
            (b'update t set a = 1', 'UPDATE'),
            (b'alter table t drop a;', 'DROP'), (b'with d as (delete from t returning 1) select 1;', 'DELETE'),
            (b'insert into t values (1) on conflict (a) do update set b = 1;', 'UPDATE'),
            (b"do $$ begin if true then delete from t; end if; end $$;", 'DELETE'),
        ]:
            with self.subTest(given), self.assertRaisesRegex(InvalidDump, 'harm destructive-script: ' + word):
                adapted(given, adaptation=Adaptation(stops_at=['destructive-script']))

    def test_one_that_only_adds_does_not_stop(self):
        for given in [
            b"""insert into "drop" values ('delete', E'\\' drop', $a$ update $a$) on conflict do nothing;""",
            b'alter table t add foreign key (a) references u on delete cascade, alter b drop not null;',
            b'create trigger t after delete on t execute function f();', b'select updated from t for update;',
        ]:
            with self.subTest(given):
                self.assertEqual(given + b'\n', adapted(given, adaptation=Adaptation(stops_at=['destructive-script'])))

    def test_rows_that_the_owner_cannot_write_stop_it(self):
        adaptation = Adaptation(protected=[b'cron.job'], stops_at=['left-out-rows'])
        with self.assertRaisesRegex(InvalidDump, 'harm left-out-rows: cron.job'):
            adapted(b'COPY cron.job (a) FROM stdin;\n1\tnightly\n\\.\n', adaptation=adaptation)

    @mock.patch('cdk8s_patterns.postgresql.dumps.script.MAX_STATEMENT_BYTES', 100)
    def test_a_statement_has_a_limit_and_a_row_has_none(self):
        for given in [b'select 1;\n' * 50, b'COPY t FROM stdin;\n' + b'x' * 600_000 + b'\n\\.\n']:
            self.assertEqual(given, adapted(given))
        for given in [b'select ' + b'1' * 100 + b';', b'select 1' + b'\n+ 1' * 50 + b';']:
            with self.assertRaisesRegex(InvalidDump, 'a statement of more than'):
                adapted(given)
