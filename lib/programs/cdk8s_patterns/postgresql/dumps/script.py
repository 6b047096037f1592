"""Splits the SQL of a dump where psql does, without holding more than one statement in memory."""
import io
import re
from typing import Iterator

from .formats import BUFFER_BYTES, InvalidDump

CUT_SHORT = 'the input is cut short'
# The program shares its memory with the server.
MAX_STATEMENT_BYTES = 256 * 1024 ** 2
NO_WORD_BEFORE = rb'(?<![\w$\x80-\xff])'
TOKEN = re.compile(rb'''['"();\\]|--|/\*|''' + NO_WORD_BEFORE
                   + rb'''(?:e'|\$(?:[a-z_\x80-\xff][\w\x80-\xff]*)?\$|(?:begin|case|end)(?![\w$\x80-\xff]))''', re.I)
IN_ESCAPE_STRING = re.compile(rb"\\.|''|'", re.S)
IN_COMMENT = re.compile(rb'/\*|\*/')
ROUTINE = re.compile(rb'create\s+(or\s+replace\s+)?(function|procedure)\s', re.I)
CONFORMING_STRINGS = re.compile(rb"SET\s+standard_conforming_strings\s*(?:=|TO)\s*'?(on|off)'?\s*;", re.I)


class Script:
    """Iterates over statements, and over the comments and the commands of psql between them."""

    def __init__(self, stream: io.BufferedReader) -> None:
        self.stream = stream
        self.has_escapes = False
        # in a dump, each statement has its semicolon
        self.may_end_open = True
        # the lines of the statement before the current line
        self.earlier: list[bytes] = []
        self.line, self.position = b'', 0
        self.held_bytes = 0

    def __iter__(self) -> Iterator[bytes]:
        while True:
            self.line = self.line[self.position:].lstrip()
            self.position = 0
            if not self.line:
                self.held_bytes = 0
                self.line = self.read_line()
                if not self.line:
                    return
            elif self.line.startswith((b'--', b'\\')):
                self.position = len(self.line)
                yield self.line.rstrip()
            elif self.line.startswith(b'/*'):
                self.position = 2
                self.skip_comment()
            else:
                yield self.statement()

    def rows(self) -> Iterator[bytes]:
        """Yields the data of the COPY statement that was just returned, with its last line."""
        while True:
            block = self.stream.peek()
            end = block.find(b'\n\\.')
            end = block.rfind(b'\n') if end < 0 else end
            if end >= 0 and not block.startswith(b'\\'):
                yield self.stream.read(end + 1)
                continue
            line = self.stream.readline(BUFFER_BYTES)
            if line in (b'\\.', b'\\.\n', b'\\.\r\n'):
                yield b'\\.\n' if line == b'\\.' else line
                return
            while not line.endswith(b'\n'):
                if not line:
                    raise InvalidDump(CUT_SHORT)
                yield line
                line = self.stream.readline(BUFFER_BYTES)
            yield line

    def read_line(self) -> bytes:
        line = self.stream.readline(MAX_STATEMENT_BYTES - self.held_bytes + 1)
        self.held_bytes += len(line)
        if self.held_bytes > MAX_STATEMENT_BYTES:
            raise InvalidDump('the input has a line or a statement of more than %d MiB: split it, or use COPY'
                              % (MAX_STATEMENT_BYTES // 1024 ** 2))
        return line

    def statement(self) -> bytes:
        self.earlier, self.held_bytes = [], len(self.line)
        parentheses = blocks = 0
        while True:
            token = self.next(TOKEN, at_end=b'\n;' if parentheses == blocks == 0 else b'').lower()
            if token == b';' and parentheses == blocks == 0:
                text = b''.join([*self.earlier, self.line[:self.position]])
                setting = CONFORMING_STRINGS.fullmatch(text)
                self.has_escapes = setting[1].lower() == b'off' if setting else self.has_escapes
                return text
            if token in (b'(', b')'):
                parentheses = max(0, parentheses + (1 if token == b'(' else -1))
            elif token in (b'begin', b'case', b'end'):
                # a body with BEGIN ATOMIC has semicolons
                if parentheses == 0 and ROUTINE.match(self.earlier[0] if self.earlier else self.line):
                    blocks += 1 if token == b'begin' else 0 if blocks == 0 else 1 if token == b'case' else -1
            elif token == b'\\':
                raise InvalidDump('the input has a command of psql inside of a statement: remove it')
            elif token != b';':
                self.skip_text(token)

    def skip_text(self, token: bytes) -> None:
        """Moves behind the string, the name or the comment that a token begins."""
        if token == b'--':
            self.position = len(self.line)
        elif token == b'/*':
            self.skip_comment()
        elif token == b"e'" or (token == b"'" and self.has_escapes):
            while self.next(IN_ESCAPE_STRING) != b"'":
                pass
        else:
            # the tag of a dollar quote is case-sensitive
            closing = self.line[self.position - len(token):self.position]
            while (found := self.line.find(closing, self.position)) < 0:
                self.advance()
            self.position = found + len(closing)

    def skip_comment(self) -> None:
        depth = 1
        while depth:
            depth += 1 if self.next(IN_COMMENT) == b'/*' else -1

    def next(self, pattern: 're.Pattern[bytes]', at_end: bytes = b'') -> bytes:
        while (match := pattern.search(self.line, self.position)) is None:
            self.advance(at_end)
        self.position = match.end()
        return match[0]

    def advance(self, at_end: bytes = b'') -> None:
        """`at_end`: the line that may follow the input. psql runs a last statement that has no semicolon."""
        self.earlier.append(self.line)
        self.line, self.position = self.read_line(), 0
        if not self.line and not (at_end and self.may_end_open):
            raise InvalidDump(CUT_SHORT + ', or a quote or a parenthesis in it is not closed' * self.may_end_open)
        self.line = self.line or at_end
