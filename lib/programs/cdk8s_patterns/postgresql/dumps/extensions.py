"""Lets a dump find the extensions that the database already has in another schema, which the owner can't change."""
import re
from typing import Iterable

NAME = rb'(?:"(?:[^"]|"")*"|[\w$\x80-\xff]+)'
CREATE = re.compile(rb'CREATE\s+EXTENSION\s+(?:IF\s+NOT\s+EXISTS\s+)?(%s).*?\sSCHEMA\s+(%s)' % (NAME, NAME),
                    re.I | re.S)
QUALIFIED = re.compile(rb'(?<![\w$."\x80-\xff])(%s)\.(%s|[-+*/<>=~!@#%%^&|`?]+)' % ((rb'(?:"[^" ]+"|[\w$]+)',) * 2))
# Lists each object with its extension and that one's schema.
MEMBERS = r"""select concat_ws(e'\t', extname, quote_ident(nspname), split_part(names[cardinality(names)], '.', -1))
    from pg_extension e join pg_namespace n on n.oid = extnamespace
      join pg_depend on (refclassid, refobjid, deptype) = (e.tableoid, e.oid, 'e'),
      pg_identify_object_as_address(classid, objid, 0) address (type, names, arguments)
    where extname <> 'plpgsql'"""


class Extensions:
    """`members`: the lines of MEMBERS."""

    def __init__(self, members: Iterable[bytes] = ()) -> None:
        self.members = [line.split(b'\t') for line in members]
        # the schema of each object here, by its schema in the dump and its name
        self.moved: dict[tuple[bytes, bytes], bytes] = {}

    def adapted(self, statement: bytes) -> bytes:
        created = CREATE.match(statement)
        if created:
            extension, expected = bare(created[1]), bare(created[2])
            self.moved.update({(expected, bare(name)): schema for owner, schema, name in self.members
                               if owner == extension and bare(schema) != expected})
        return QUALIFIED.sub(self.here, statement) if self.moved else statement

    def here(self, name: 're.Match[bytes]') -> bytes:
        return b'%s.%s' % (self.moved.get((bare(name[1]), bare(name[2])), name[1]), name[2])


def bare(name: bytes) -> bytes:
    return name.strip(b'"')
