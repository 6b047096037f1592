import io
import random
import unittest

from cdk8s_patterns.mysql.backup import binlog
from mysql.backup_fakes import log, transaction
from mysql.test_healing import GROUP

# Event bodies from MySQL 8.4. The expected transaction is what mysqlbinlog prints.
SOURCE = '1848b72b-fff8-11f1-a851-02fc00000001'
TAGGED = '0274000000023090dd0256fd03e10322c503a102a204f103000000020408060c6d795f74616708000a040c7fba3494616a630610dd031293d0097b8f5e15'
PREVIOUS = ('01020000000000011848b72bfff811f1a85102fc000000010001000000000000000a000000000000000b000000000000001848b72bfff811f1a85102fc00000001'
            '0c6d795f74616701000000000000000100000000000000020000000000000072ee972f')


class BinaryLog(unittest.TestCase):
    def test_tagged_gtids_are_parsed(self):
        self.assertEqual((SOURCE + ':my_tag:2', 1798158415049914, 247), binlog.parse_tagged_gtid(io.BytesIO(bytes.fromhex(TAGGED))))
        self.assertEqual('%s:10-10,%s:my_tag:1-1' % (SOURCE, SOURCE), binlog.parse_gtid_set(io.BytesIO(bytes.fromhex(PREVIOUS))))

    def test_file_that_ends_anywhere_yields_exactly_its_complete_transactions(self):
        draw = random.Random(1)
        for _ in range(300):
            content, expected = log(0), []
            for number in draw.sample(range(1, 10**9), 5):
                start, content = len(content), content + transaction(number, draw.randrange(300))
                expected.append(('%s:%d' % (GROUP, number), number * 10**6, start, len(content)))
            size = draw.choice([len(content), draw.randrange(4, len(content))])
            self.assertEqual([one for one in expected if one[3] <= size], list(binlog.transactions(io.BytesIO(content[:size]), 4)))

    def test_zeros_after_a_power_failure_end_the_file(self):
        self.assertEqual(2, len(list(binlog.transactions(io.BytesIO(log(0, 1, 2) + bytes(99)), 4))))
