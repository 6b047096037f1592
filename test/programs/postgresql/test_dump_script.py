"""The parts of `shell --load` that need no server."""
import gzip
import io
import random
import unittest

from cdk8s_patterns.postgresql.dumps.adaptation import HEADER, TRAILER, Adaptation
from cdk8s_patterns.postgresql.dumps.formats import InvalidDump, sql_of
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
            for length in range(len(dump) - 1):
                with self.assertRaises(InvalidDump, msg=(seed, length)):
                    adapted(dump[:length])

    def test_no_beginning_of_a_compressed_dump_is_complete(self):
        dump = gzip.compress(dump_of(*random_statements(random.Random(0))))
        for length in range(len(dump)):
            with self.assertRaises(InvalidDump, msg=length), sql_of(io.BytesIO(dump[:length])) as sql:
                list(Adaptation().of(Script(sql)))


class Statements(unittest.TestCase):
    def test_invalid_input_is_named(self):
        for dump, message in [
            (b'', 'the input is empty'),
            (b'create table t ();', 'no dump of pg_dump'),
            (b'--\n-- PostgreSQL database cluster dump\n', 'pg_dumpall'),
            (dump_of(b'\\! id'), 'the command \\! of psql'),
            (dump_of(b'select 1 \\gexec\n;'), 'a command of psql'),
            (dump_of(b'commit work;'), 'would end the transaction'),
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
