"""What a load must not do unless the user has allowed it."""
import re
from typing import Optional

from .formats import InvalidDump

# These statements can name a change without making it.
DEFINITION = re.compile(rb'(CREATE|COMMENT|GRANT|REVOKE|ALTER\s+DEFAULT)\s', re.I)
BLOCK = re.compile(rb'DO\b', re.I)
KEYWORD = rb'(?<![\w$.])(DROP|TRUNCATE|DELETE|UPDATE|MERGE|CALL|EXECUTE)(?![\w$])'
ANY_KEYWORD = re.compile(KEYWORD, re.I)
OTHER_USE = (rb'\b(?:ON|FOR|FOR\s+NO\s+KEY)\s+(?:DELETE|UPDATE)\b|\bCOMMIT\s+DROP\b'
             rb'|\bDROP\s+(?:NOT\s+NULL|DEFAULT)\b|\bEXECUTE\s+(?:FUNCTION|PROCEDURE)\b')
QUOTED = rb"""\be'(?:[^'\\]|\\.)*'|'[^']*'|"[^"]*"|--[^\n]*|/\*.*?\*/|(?P<tag>\$\w*\$).*?(?P=tag)"""
# The body of a block is code, and so may be the strings in it.
IN_BLOCK, IN_STATEMENT = (re.compile(b'|'.join([*skipped, b'(?P<word>%s)' % KEYWORD]), re.I | re.S)
                          for skipped in ([OTHER_USE], [OTHER_USE, QUOTED]))


class Harm(InvalidDump):
    """Its message is the line from which the command makes its own."""

    def __init__(self, name: str, detail: str) -> None:
        super().__init__('cdk8s-patterns: harm %s: %s' % (name, detail))


def destructive_word_of(statement: bytes) -> Optional[str]:
    """Returns the keyword with which a statement can delete or overwrite data."""
    if DEFINITION.match(statement) or not ANY_KEYWORD.search(statement):
        return None
    matches = (IN_BLOCK if BLOCK.match(statement) else IN_STATEMENT).finditer(statement)
    return next((match['word'].decode().upper() for match in matches if match['word']), None)
