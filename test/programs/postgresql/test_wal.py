import unittest

from cdk8s_patterns.postgresql.controller import wal
from postgresql.situations import LEADER, member

SEGMENT = 16 << 20
BEGIN = 5 * SEGMENT + 100  # of timeline 5
HERE = 5 * SEGMENT + 500


class Servers:
    """Two servers and the results of their queries: the WAL of each from the beginning of the timeline."""

    # where the member's timeline 4 began
    fork = 3 * SEGMENT

    def __init__(self, mine=b'same', primary=b'same', position=HERE, oldest=3, waits_for='RecoveryRetrieveRetryInterval'):
        self.files, self.position, self.oldest, self.waits_for, self.read = {'a': primary, 'b': mine}, position, oldest, waits_for, []

    def __call__(self, name, text):
        if 'oldest' in text:
            return {'position': self.position, 'segment': SEGMENT, 'oldest': '%08X%08X' % (0, self.oldest)}
        if text == wal.WAITS_FOR:
            return self.waits_for
        if text == wal.SEGMENT:
            return SEGMENT
        if '00000004.history' in text:
            return '1\t0/%X\treason\n' % self.fork
        if 'history' in text:
            return '1\t0/3000000\tno recovery target\n# comment\n\n4\t0/%X\treason\n' % BEGIN
        self.read.append(text)
        return self.files[name]


def why(servers, **changes):
    members = {'a': {**LEADER, 'position': servers.position}, 'b': member(**{'position': HERE, 'replayed': HERE, **changes})}
    return wal.unrecoverable(servers, members, 'b', 'a')


class UnableToFollow(unittest.TestCase):
    CASES = {
        'the primary is at the same position': (Servers(), {}, None),
        'the primary is ahead': (Servers(position=HERE + 1000), {}, None),
        'the member is ahead of the primary': (Servers(position=HERE - 1), {}, 'it has WAL of timeline 5 that the primary lacks'),
        'its WAL is different': (Servers(mine=b'other'), {}, "its WAL of timeline 5 is not the primary's"),
        'its WAL is different, but of an older timeline: Patroni rewinds it': (Servers(mine=b'other'), {'timeline': 4}, None),
        'the primary no longer has the file to compare': (Servers(primary=None), {}, None),
        'it received WAL that it cannot replay': (Servers(position=HERE + 1000), {'position': HERE + 900},
                                                   "it can't replay the primary's WAL on top of its own"),
        'its replay is paused': (Servers(position=HERE + 1000, waits_for='RecoveryPause'), {'position': HERE + 900}, None),
        'its replay waits for a query': (Servers(position=HERE + 1000, waits_for='RecoveryConflictSnapshot'), {'position': HERE + 900}, None),
        'its replay is busy': (Servers(position=HERE + 1000, waits_for=None), {'position': HERE + 900}, None),
        'the WAL that it needs next was removed': (Servers(position=9 * SEGMENT, oldest=6), {}, wal.BEHIND),
        'it ends where the primary left its timeline': (
            Servers(position=9 * SEGMENT, oldest=6), {'timeline': 4, 'position': BEGIN, 'replayed': BEGIN}, wal.BEHIND),
        'the WAL that it needs next is the oldest that is kept': (Servers(position=9 * SEGMENT, oldest=5), {}, None),
        'an older timeline, and the WAL that it needs next was removed': (
            Servers(position=9 * SEGMENT, oldest=6), {'timeline': 4}, 'the primary has removed the WAL that it needs next'),
    }

    def test_returns_the_reason_why_a_member_cannot_follow_the_primary(self):
        for title, (servers, changes, reason) in self.CASES.items():
            with self.subTest(title):
                self.assertEqual(reason, why(servers, **changes))

    def test_a_member_with_another_timeline_of_the_same_number_is_not_just_behind(self):
        servers = Servers(position=9 * SEGMENT, oldest=6)
        servers.fork += 1
        self.assertEqual(wal.REMOVED, why(servers, timeline=4, position=BEGIN, replayed=BEGIN))


class Diverged(unittest.TestCase):
    def test_member_is_diverged_if_its_wal_goes_beyond_the_end_of_its_timeline(self):
        reason = 'it has WAL of timeline 4 that the primary lacks'
        for timeline, replayed, why_not in ((4, BEGIN, None), (4, BEGIN + 1, reason), (4, BEGIN - 1, None), (5, HERE, None),
                                            (2, HERE, reason.replace('4', '2')), (6, HERE, reason.replace('4', '6'))):
            with self.subTest(timeline=timeline, replayed=replayed):
                members = {'a': LEADER, 'b': member(timeline=timeline, replayed=replayed)}
                self.assertEqual(why_not, wal.diverged(Servers(), members, 'b', 'a'))

    def test_member_is_not_diverged_if_the_history_of_the_primary_is_missing(self):
        self.assertIsNone(wal.diverged(lambda *_: None, {'a': LEADER, 'b': member(timeline=4)}, 'b', 'a'))


class CompareWal(unittest.TestCase):
    def test_reads_from_the_beginning_of_the_timeline_up_to_the_position(self):
        servers = Servers()
        why(servers)
        self.assertEqual(2, len(servers.read))
        for text in servers.read:
            self.assertIn("'pg_wal/000000050000000000000005', 100, 400, true", text)

    def test_reads_only_the_end_of_the_last_file(self):
        servers = Servers(position=9 * SEGMENT)
        why(servers, position=8 * SEGMENT, replayed=8 * SEGMENT)
        self.assertIn("'pg_wal/000000050000000000000007', %d, %d, true" % (SEGMENT - wal.MAX_COMPARED_BYTES, wal.MAX_COMPARED_BYTES), servers.read[0])

    def test_compares_nothing_at_the_beginning_of_a_timeline(self):
        servers = Servers(mine=b'other', position=BEGIN)
        self.assertIsNone(why(servers, position=BEGIN, replayed=BEGIN))
        self.assertEqual([], servers.read)


class WalFileNames(unittest.TestCase):
    def test_match_those_of_postgresql(self):
        self.assertEqual('0000000A00000016000000B3', wal.file_name(10, wal.location('16/B374D848'), SEGMENT))
        self.assertEqual(0x16B3, wal.segment_number('00000016000000B3', SEGMENT))
        self.assertEqual(3, wal.location('0/30000A0') // SEGMENT)
        self.assertEqual(2 ** 32 // (64 << 20), wal.segment_number('0000000100000000', 64 << 20))


if __name__ == '__main__':
    unittest.main()
