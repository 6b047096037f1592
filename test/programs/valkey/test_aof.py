import tempfile
import unittest
from pathlib import Path

from cdk8s_patterns.valkey.member import aof

COMMAND = b'*2\r\n$3\r\nDEL\r\n$2\r\n\0\0\r\n'
MANIFEST = 'file a.1.base.rdb seq 1 type b\nfile a.1.incr.aof seq 1 type i\nfile a.2.incr.aof seq 2 type i\n'


class Trim(unittest.TestCase):
    def test_removes_only_the_zeros_at_the_end_of_the_last_file(self):
        for content in (b'', COMMAND, COMMAND[:7], COMMAND + bytes(9) + COMMAND):
            for zeros in (0, 1, aof.BLOCK_BYTES, 3 * aof.BLOCK_BYTES + 1):
                with self.subTest(content=content, zeros=zeros), tempfile.TemporaryDirectory() as name:
                    Path(name, 'manifest').write_text(MANIFEST)
                    paths = [Path(name, line.split()[1]) for line in MANIFEST.splitlines()]
                    for path in paths:
                        path.write_bytes(content + bytes(zeros))
                    self.assertEqual(zeros, aof.trim(name + '/manifest'))
                    self.assertEqual([content + bytes(zeros)] * 2 + [content], [path.read_bytes() for path in paths])

    def test_leaves_missing_files_to_the_server(self):
        with tempfile.TemporaryDirectory() as name:
            self.assertEqual(0, aof.trim(name + '/manifest'))
            Path(name, 'manifest').write_text(MANIFEST)
            self.assertEqual(0, aof.trim(name + '/manifest'))
