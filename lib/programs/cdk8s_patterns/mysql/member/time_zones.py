"""Statements that load the time zones of the image into the time zone tables.

Unlike the output of mysql_tzinfo_to_sql, they can run at each start of a server: they change nothing if the tables are up to date, or were loaded
manually. The name of an extra zone records which version of the files was loaded.

@see https://dev.mysql.com/doc/refman/8.4/en/time-zone-support.html
@see https://www.rfc-editor.org/rfc/rfc8536
"""
import hashlib
import json
import pathlib
import struct
from typing import Iterator, NamedTuple, Optional

from ..sql import quoted

ZONEINFO = '/usr/share/zoneinfo'
# Copies, zones with leap seconds, and the zone of the machine.
SKIPPED = ('posix', 'right', 'localtime')
VERSION_PREFIX = 'cdk8s-patterns/'
# The ID of the extra zone. Zones that are added manually get higher IDs, and are kept.
LAST_ID = 10000
TABLES = ('time_zone', 'time_zone_name', 'time_zone_transition', 'time_zone_transition_type')
HEADER = struct.Struct('>4s28x3I')


class Zone(NamedTuple):
    # The Unix time of each transition, and the index of its type.
    transitions: tuple
    # The UTC offset of each type, whether it is daylight saving time, and its abbreviation.
    types: tuple


def parse(content: bytes) -> Optional[Zone]:
    """Returns the 32-bit data of a TZif file. Returns None for other files, and for the slim format, which has only a placeholder there."""
    if len(content) < HEADER.size:
        return None
    magic, times, types, characters = HEADER.unpack_from(content)
    types_at = HEADER.size + 5 * times
    names_at = types_at + 6 * types
    if magic != b'TZif' or characters < 2 or len(content) < names_at + characters:
        return None
    numbers = struct.unpack_from('>%di%dB' % (times, times), content, HEADER.size)
    return Zone(tuple(zip(numbers[:times], numbers[times:])),
                tuple((offset, is_dst, content[names_at + start:].partition(b'\0')[0].decode('latin-1'))
                      for offset, is_dst, start in struct.iter_unpack('>iBB', content[types_at:names_at])))


def read(folder: str = ZONEINFO) -> dict[Zone, list[str]]:
    """Returns the names of each distinct zone."""
    zones: dict[Zone, list[str]] = {}
    for path in sorted(pathlib.Path(folder).rglob('*')):
        name = path.relative_to(folder)
        zone = name.parts[0] not in SKIPPED and path.is_file() and parse(path.read_bytes())
        if zone:
            zones.setdefault(zone, []).extend([str(name), 'posix/%s' % name])
    return zones


def statements(zones: dict[Zone, list[str]]) -> Iterator[str]:
    if not zones:
        return
    version = VERSION_PREFIX + hashlib.sha256(repr(zones).encode()).hexdigest()[:16]
    yield "SET @load = (SELECT COALESCE(MAX(name LIKE '%s%%' AND name <> '%s'), TRUE) FROM mysql.time_zone_name)" % (VERSION_PREFIX, version)
    yield 'START TRANSACTION'
    for table in TABLES:
        yield 'DELETE FROM mysql.%s WHERE @load AND time_zone_id <= %d' % (table, LAST_ID)
    for number, (zone, names) in [*enumerate(zones.items(), 1), (LAST_ID, (Zone((), ((0, 0, 'UTC'),)), [version]))]:
        rows: tuple = ([(number, 'N')], [(name, number) for name in names], [(number, *transition) for transition in zone.transitions],
                       [(number, index, *kind) for index, kind in enumerate(zone.types)])
        yield from (insert(table, values) for table, values in zip(TABLES, rows) if values)
    yield 'COMMIT'


def insert(table: str, rows: list[tuple]) -> str:
    """The rows are one JSON string, which costs almost nothing to parse when nothing is loaded."""
    columns = ','.join("c%d CHAR(64) PATH '$[%d]'" % (index, index) for index in range(len(rows[0])))
    return "INSERT IGNORE mysql.%s SELECT * FROM JSON_TABLE(IF(@load,%s,'[]'),'$[*]' COLUMNS(%s)) j" % (
        table, quoted(json.dumps(rows, separators=(',', ':'))), columns)
