"""Adapts the dump of any server to one transaction of a database's owner."""
import collections
import re
from typing import Collection, Iterator, Optional

from .formats import InvalidDump
from .script import CUT_SHORT, Script

HEADER, TRAILER = b'-- PostgreSQL database dump', b'-- PostgreSQL database dump complete'
CLUSTER_HEADER = b'-- PostgreSQL database cluster dump'
NAME = rb'(?:"(?:[^"]|"")*"|[\w$\x80-\xff]+)'
COPY = re.compile(rb'COPY (%s(?:\.%s)?) .*FROM stdin;' % (NAME, NAME), re.S)
# The statements that are left out, by the name under which they are reported.
LEFT_OUT = [(kind, re.compile(pattern, re.S)) for kind, pattern in [
    ('owners', rb'ALTER .* OWNER TO %s;$|(RE)?SET SESSION AUTHORIZATION|SET ROLE ' % NAME),
    ('grants', rb'GRANT |REVOKE |ALTER DEFAULT PRIVILEGES '),
    ('tablespaces', rb"SET default_tablespace = (?!'';)"),
    ('settings of the database', rb'ALTER DATABASE |ALTER ROLE .* IN DATABASE '),
    ('publications and subscriptions', rb'(CREATE|ALTER|COMMENT ON) (PUBLICATION|SUBSCRIPTION) '),
    ('event triggers', rb'(CREATE|ALTER|COMMENT ON) EVENT TRIGGER '),
    ('pg_stat_statements', rb'CREATE EXTENSION IF NOT EXISTS "?pg_stat_statements"? '),
    # pg_dump 17 sets it, and PostgreSQL 16 doesn't know it
    ('', rb'SET transaction_timeout = 0;'),
    # they have no effect on the result: transactions, and what --clean and --create add
    ('', rb'(BEGIN|COMMIT);|COMMENT ON (EXTENSION|DATABASE) |CREATE DATABASE |DROP |SELECT pg_catalog.lo_unlink\('),
    ('', rb'ALTER (FOREIGN TABLE|TABLE|DOMAIN) .* DROP (CONSTRAINT (IF EXISTS )?%s|DEFAULT);$' % NAME),
]]
ENDS_TRANSACTION = re.compile(rb'(commit|end|rollback|abort|prepare\s+transaction)\b', re.I)
HARMLESS_COMMAND = re.compile(rb'\\(restrict|unrestrict|connect|encoding) ')
# Without it, everyone could call a function that has the rights of its owner.
PRIVATE_ROUTINE = re.compile(rb'REVOKE ALL ON (FUNCTION|PROCEDURE) .* FROM PUBLIC;', re.S)
IF_OWNED = (b'DO $load$ BEGIN %s EXCEPTION WHEN undefined_function OR invalid_schema_name OR insufficient_privilege '
            b'THEN NULL; END $load$;')
SET_SEQUENCE = re.compile(rb"SELECT pg_catalog.setval\('([^']+)'")


class Adaptation:
    """`protected`: the tables and sequences of extensions that the owner can't write to, such as `cron.job`."""

    def __init__(self, protected: Collection[bytes] = ()) -> None:
        self.protected = protected
        self.left_out: collections.Counter[str] = collections.Counter()

    def of(self, script: Script) -> Iterator[bytes]:
        """Yields nothing before the dump has shown its header, and raises InvalidDump unless it has its last line."""
        has_header = is_complete = False
        for part in script:
            if part == CLUSTER_HEADER:
                raise InvalidDump('the dump is of pg_dumpall: dump one database with pg_dump')
            if part.startswith(b'--'):
                has_header = has_header or part == HEADER
                is_complete = part == TRAILER or (is_complete and part != HEADER)
            elif not has_header:
                raise InvalidDump('the input is no dump of pg_dump, so its end could not be checked')
            elif part.startswith(b'\\'):
                if not HARMLESS_COMMAND.match(part):
                    raise InvalidDump('the dump has the command %s of psql' % part.split()[0].decode(errors='replace'))
            else:
                is_complete = False
                yield from self.statement(part, script)
        if not is_complete:
            raise InvalidDump(CUT_SHORT if has_header else 'the input is empty, or ends before a dump')

    def statement(self, text: bytes, script: Script) -> Iterator[bytes]:
        copy = COPY.fullmatch(text)
        if copy and self.is_protected(copy[1]):
            if sum(map(len, script.rows())) > len(b'\\.\r\n'):
                self.left_out['the rows of ' + copy[1].decode(errors='replace')] = 1
            return
        adapted = self.adapted(text)
        if adapted:
            yield adapted + b'\n'
        if copy:
            yield from script.rows()

    def adapted(self, text: bytes) -> Optional[bytes]:
        if text.startswith((b'INSERT INTO ', b'COPY ')):
            return text
        if PRIVATE_ROUTINE.fullmatch(text):
            return IF_OWNED % text
        for kind, pattern in LEFT_OUT:
            if pattern.match(text):
                self.left_out[kind] += 1
                return None
        if ENDS_TRANSACTION.match(text):
            raise InvalidDump('the dump would end the transaction with ' + text[:40].decode(errors='replace'))
        sequence = SET_SEQUENCE.match(text)
        if sequence and self.is_protected(sequence[1]):
            return None
        # the schemas of declared extensions exist
        return re.sub(rb'^CREATE SCHEMA (?!IF NOT EXISTS )', b'CREATE SCHEMA IF NOT EXISTS ', text)

    def is_protected(self, name: bytes) -> bool:
        return name.replace(b'"', b'') in self.protected
