"""Adapts the dump of any server, or a script, to one transaction of a database's owner."""
import collections
import re
from typing import Collection, Iterator, Optional

from . import statements
from .extensions import NAME, Extensions
from .formats import InvalidDump
from .harms import Harm, destructive_word_of
from .script import CUT_SHORT, Script

HEADER, TRAILER = b'-- PostgreSQL database dump', b'-- PostgreSQL database dump complete'
CLUSTER_HEADER = b'-- PostgreSQL database cluster dump'
COPY = re.compile(rb'COPY\s+(%s(?:\.%s)?)[^;]*?\sFROM\s+stdin\b' % (NAME, NAME)
                  + rb'|COPY .* FROM stdin;$', re.I | re.S)
# The commands of psql that don't change what is loaded.
HARMLESS_COMMAND = re.compile(rb'\\(restrict|unrestrict|q?echo|warn|timing|pset|[atx]|'
                              rb'(un)?set\s+(ON_ERROR_STOP|QUIET|ECHO|VERBOSITY|AUTOCOMMIT))(\s|$)')
CONNECT = re.compile(rb'\\c(?:onnect)?\s+(.*?);?$')
ENCODING = re.compile(rb"\\encoding\s+'?([\w-]+)'?$")
SET_SEQUENCE = re.compile(rb"SELECT pg_catalog.setval\('([^']+)'")


class Adaptation:
    """`protected`: the tables and sequences of extensions that the owner can't write to, such as `cron.job`.

    `in_place`: the name of the database, if the input runs among its tables.

    `stops_at`: the names of the harms at which it raises Harm, before it yields their statement.
    """

    def __init__(self, protected: Collection[bytes] = (), extensions: Optional[Extensions] = None,
                 in_place: Optional[bytes] = None, stops_at: Collection[str] = ()) -> None:
        self.stops_at = stops_at
        self.protected, self.extensions, self.in_place = protected, extensions or Extensions(), in_place
        self.left_out: collections.Counter[str] = collections.Counter()
        # whether the last line was that of pg_dump
        self.is_complete = False
        self.is_in_dump = self.is_cleaning = self.is_in_transaction = self.has_triggers_off = False

    def of(self, script: Script) -> Iterator[bytes]:
        """Raises InvalidDump if a dump lacks its last line, or if there is no statement."""
        is_empty = True
        for part in script:
            if part == CLUSTER_HEADER:
                raise InvalidDump('the dump is of pg_dumpall: dump one database with pg_dump')
            if part in (HEADER, TRAILER):
                self.is_in_dump = self.is_cleaning = part == HEADER
                self.is_complete, script.may_end_open = part == TRAILER, part == TRAILER
            elif part.startswith(b'\\'):
                yield from self.command(part)
            elif not part.startswith(b'--'):
                self.is_complete = is_empty = False
                yield from self.statement(part, script)
        if self.is_in_dump:
            raise InvalidDump('%s: it lacks the last line of pg_dump, %s' % (CUT_SHORT, TRAILER.decode()))
        if is_empty and not self.is_complete:
            raise InvalidDump('the input has no statement: check the command that wrote it')
        if self.is_in_transaction:
            raise InvalidDump('the input has a BEGIN without a COMMIT, so it may be cut short: add that')
        if not self.is_complete:
            self.found('unproven-input')
        if self.has_triggers_off:
            yield statements.TRIGGERS_ON + b'\n'

    def found(self, harm: str, detail: str = '') -> None:
        if harm in self.stops_at:
            raise Harm(harm, detail)

    def command(self, text: bytes) -> Iterator[bytes]:
        encoding, connect = ENCODING.match(text), CONNECT.match(text)
        if encoding:
            # pg_dump has one for the name of a database, and sets the encoding again after that
            yield b"SET client_encoding = '%s';\n" % encoding[1]
        elif connect and self.in_place and connect[1].strip(b'"\'') != self.in_place:
            raise InvalidDump('the script connects to the database %s: remove that line to run it in %s'
                              % (text_of(connect[1]), text_of(self.in_place)))
        elif not connect and not HARMLESS_COMMAND.match(text):
            raise InvalidDump('the input has the command %s of psql, which a load does not run: replace it by SQL, '
                              'or pipe the file into shell after SET ROLE' % text_of(text.split()[0]))

    def statement(self, text: bytes, script: Script) -> Iterator[bytes]:
        copy = COPY.match(text)
        if copy and copy[1] and self.is_protected(copy[1]):
            if sum(map(len, script.rows())) > len(b'\\.\r\n'):
                self.found('left-out-rows', text_of(copy[1]))
                self.left_out['the rows of ' + text_of(copy[1])] = 1
            return
        adapted = text if copy or text[:7].upper() == b'INSERT ' else self.adapted(text)
        if adapted:
            self.check(text)
            yield adapted + b'\n'
        if copy:
            yield from script.rows()

    def check(self, text: bytes) -> None:
        word = destructive_word_of(text) if 'destructive-script' in self.stops_at else None
        if word:
            self.found('destructive-script', word)

    def adapted(self, text: bytes) -> Optional[bytes]:
        self.is_cleaning = self.is_cleaning and not statements.FIRST_OBJECT.match(text)
        sequence, switch = SET_SEQUENCE.match(text), statements.TRIGGER_SWITCH.match(text)
        if (self.is_cleaning and statements.CLEANING.match(text)) or (sequence and self.is_protected(sequence[1])):
            return None
        if statements.GRANT.match(text):
            return self.grant(text)
        if statements.SCHEMA_COMMENT.match(text):
            return statements.IF_OWNER % (b"'%s'" % text.hex().encode())
        if switch:
            return self.triggers(off=bool(switch[1]))
        if statements.RESET_ALL.match(text):
            return (self.triggers(off=False) or b'') + text
        if statements.BEGIN.match(text) or statements.OTHER_END.match(text):
            return self.transaction(text)
        extension = statements.LEFT_OUT_EXTENSION.match(text)
        kinds = [text_of(extension[1])] if extension else [kind for kind, one in statements.LEFT_OUT if one.match(text)]
        if kinds:
            self.left_out[kinds[0]] += 1
            return None
        text = statements.CONCURRENTLY.sub(rb'\1', self.extensions.adapted(text))
        triggers = statements.ALL_TRIGGERS.fullmatch(text)
        # the schemas of declared extensions exist
        return triggers[1] + b' USER;' if triggers else statements.NEW_SCHEMA.sub(b'CREATE SCHEMA IF NOT EXISTS ', text)

    def grant(self, text: bytes) -> Optional[bytes]:
        if statements.PRIVATE_ROUTINE.fullmatch(text):
            return statements.IF_OWNED % text
        if self.is_in_dump:
            self.left_out['grants'] += 1
            return None
        return statements.IF_POSSIBLE % self.extensions.adapted(text)

    def triggers(self, off: bool) -> Optional[bytes]:
        were_off, self.has_triggers_off = self.has_triggers_off, off
        return None if off == were_off else statements.TRIGGERS_OFF if off else statements.TRIGGERS_ON

    def transaction(self, text: bytes) -> Optional[bytes]:
        """A transaction of the input becomes a savepoint in that of the load."""
        begins, end = bool(statements.BEGIN.match(text)), statements.END.fullmatch(text)
        if not begins and not end:
            raise InvalidDump('the input would end the transaction with %s: remove that' % text_of(text[:40]))
        was_open, self.is_in_transaction = self.is_in_transaction, begins
        if begins == was_open:
            return None
        return b'SAVEPOINT load;' if not end else b'RELEASE load;' if end[1] else b'ROLLBACK TO load; RELEASE load;'

    def is_protected(self, name: bytes) -> bool:
        return name.replace(b'"', b'') in self.protected


def text_of(part: bytes) -> str:
    return part.decode(errors='replace')
