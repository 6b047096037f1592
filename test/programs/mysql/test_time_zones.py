import random
import struct
import tempfile
import unittest
from pathlib import Path

from cdk8s_patterns.mysql.member import time_zones

CET = time_zones.Zone(((-5, 0),), ((3600, 0, 'CET'),))


def tzif(zone):
    names = b''.join(name.encode() + b'\0' for _, _, name in zone.types)
    return b''.join([
        b'TZif2', bytes(27), struct.pack('>3I', len(zone.transitions), len(zone.types), len(names)),
        *(struct.pack('>i', time) for time, _ in zone.transitions), bytes(kind for _, kind in zone.transitions),
        *(struct.pack('>iBB', offset, dst, names.index(name.encode() + b'\0')) for offset, dst, name in zone.types), names])


class TimeZoneFiles(unittest.TestCase):
    def test_random_zones_are_parsed_and_truncated_ones_are_skipped(self):
        draw = random.Random(1)
        for _ in range(300):
            types = tuple((draw.randint(-50000, 50000), draw.randrange(2), draw.choice(['CEST', 'EST', '+03'])) for _ in range(draw.randint(1, 9)))
            zone = time_zones.Zone(tuple((draw.randrange(-2**31, 2**31), draw.randrange(len(types))) for _ in range(draw.randrange(40))), types)
            content = tzif(zone)
            self.assertEqual(zone, time_zones.parse(content + b'64-bit data'))
            self.assertIsNone(time_zones.parse(content[:draw.randrange(len(content))]))

    def test_aliases_share_a_zone_and_other_files_are_skipped(self):
        slim = tzif(time_zones.Zone((), ((0, 0, ''),)))
        with tempfile.TemporaryDirectory() as folder:
            for name, content in {'A': tzif(CET), 'B': tzif(CET), 'localtime': tzif(CET), 'zone.tab': b'#' * 99, 'Slim': slim}.items():
                Path(folder, name).write_bytes(content)
            self.assertEqual({CET: ['A', 'posix/A', 'B', 'posix/B']}, time_zones.read(folder))

    def test_every_change_is_conditional_and_other_files_have_another_version(self):
        condition, _, *changes, _ = time_zones.statements({CET: ['A']})
        self.assertEqual([], [change for change in changes if '@load' not in change])
        self.assertNotEqual(condition, next(time_zones.statements({CET: ['B']})))

    def test_image_without_time_zones_changes_nothing(self):
        self.assertEqual([], list(time_zones.statements({})))
