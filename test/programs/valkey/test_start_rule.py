import itertools
import unittest

from cdk8s_patterns.valkey.member import start_rule
from valkey.statuses import group, member, position

KEPT, COLD = member(), member('replica')
NEW, EMPTY = member(epoch=0, position=None, members=0), member(position=None)
EMPTY_REPLICA = member('replica', position=None)
STALE = member(position=position(beat=99))
PROMOTABLE = member('replica', promotable=True)
SECOND = member(names=1, epoch=6, position=position(epoch=6))


class Start(unittest.TestCase):
    def check(self, rows, persistent=True):
        for case, members, waited, step, argument in rows:
            with self.subTest(case):
                verdict = start_rule.decide_start(group(0, *members, persistent=persistent), waited)
                self.assertEqual(step, verdict[0])
                self.assertIn(argument, verdict[1])

    def test_follows_the_primary_of_the_highest_epoch(self):
        self.check([
            ('an old primary', (KEPT, SECOND, None), 0, 'follow', 'kv-1'),
            ('a member without a volume', (NEW, None, SECOND), 0, 'follow', 'kv-1'),
            ('a replica whose peers are behind', (SECOND, KEPT, KEPT), 0, 'follow', 'kv-1'),
            ('a replica that is alone', (SECOND, None, None), 0, 'follow', 'kv-1'),
        ])

    def test_joins_only_a_primary_that_knows_of_it(self):
        for declared, members, step in [(1, 1, 'wait'), (3, 1, 'follow'), (1, 3, 'follow')]:
            primary = member('primary', declared=declared, members=members)
            self.assertEqual(step, start_rule.decide_start(group(1, primary, NEW, NEW), 999)[0])

    def test_keeps_the_port_closed_for_a_failover(self):
        self.check([
            ('with its data', (KEPT, PROMOTABLE, COLD), 59, 'wait', 'promoted kv-1'),
            ('not for good', (KEPT, PROMOTABLE, COLD), 60, 'resume', ''),
            ('for good if it is empty', (EMPTY, PROMOTABLE, COLD), 999, 'wait', 'promoted kv-1'),
            ('for good if it is stale', (STALE, PROMOTABLE, COLD), 999, 'wait', 'promoted kv-1'),
            ('before the first record', (EMPTY, {**PROMOTABLE, 'position': None}, EMPTY), 999, 'wait', 'promoted'),
            ('before the Sentinels know of the promotion', (KEPT, COLD, member('primary')), 0, 'wait', 'promoted kv-2'),
        ])

    def test_lets_only_the_newest_data_win_after_a_full_stop(self):
        self.check([
            ('all have returned', (KEPT, COLD, STALE), 0, 'resume', ''),
            ('a majority has', (KEPT, None, STALE), 0, 'resume', ''),
            ('the others are empty', (KEPT, NEW, NEW), 0, 'resume', ''),
            ('it is empty', (EMPTY, COLD, None), 999, 'wait', 'has no data'),
            ('it has an old snapshot', (STALE, STALE, COLD), 999, 'wait', 'older data than kv-2'),
            ('it is alone', (KEPT, None, None), 999, 'wait', 'waits for kv-1 and kv-2'),
            ('the majority has forgotten its votes', (KEPT, None, NEW), 999, 'wait', 'waits for kv-1'),
            ('two of five', (KEPT, COLD, None, None, None), 999, 'wait', 'touch /run/valkey/force-primary'),
        ])

    def test_compares_offsets_if_a_replica_could_not_copy_the_beat(self):
        def replica(**fields):
            return member('replica', position={**position(offset=1001), **fields})

        self.check([
            ('it could', (KEPT, replica(), COLD), 0, 'resume', ''),
            ('it is ahead', (KEPT, replica(detached=True), COLD), 0, 'wait', 'older data than kv-1'),
            ('it is not', (KEPT, replica(detached=True, offset=1000), COLD), 0, 'resume', ''),
            ('in another history', (KEPT, replica(detached=True, history='b'), COLD), 0, 'resume', ''),
        ])

    def test_waits_for_a_silent_member_that_has_reported_newer_data(self):
        self.assertIn('waits for kv-2', start_rule.decide_start(group(0, STALE, STALE, None), 999, ['kv-2'])[1])

    def test_bootstraps_only_if_all_members_are_empty(self):
        unknown = member(epoch=0, position=position(0, 0), members=0)
        self.check([
            ('all respond', (NEW, NEW, NEW), 0, 'bootstrap', ''),
            ('one is silent', (NEW, NEW, None), 999, 'wait', 'waits for kv-2'),
            ('one has data without a record', (NEW, NEW, unknown), 999, 'wait', 'has no data'),
            ('data without a record is no vote', (unknown, unknown, None), 999, 'wait', 'waits for kv-2'),
        ])

    def test_needs_no_peer_for_the_only_member(self):
        self.check([
            ('new', (NEW,), 0, 'bootstrap', ''),
            ('with data', (member(members=1),), 0, 'resume', ''),
            ('while added members are pending', (member(members=1), None, None), 0, 'resume', ''),
            ('unless it has lost its data', (member(members=1, position=None), None, None), 0, 'wait', 'waits for'),
        ])

    def test_starts_a_cache_empty_only_if_no_replica_has_it(self):
        self.check([
            ('a replica has it', (NEW, {**PROMOTABLE, 'position': None}, None), 0, 'wait', 'promoted kv-1'),
            ('the failover takes too long', (NEW, {**PROMOTABLE, 'position': None}, None), 60, 'bootstrap', ''),
            ('a majority is empty', (NEW, NEW, None), 10, 'bootstrap', ''),
            ('a member may respond in a moment', (NEW, NEW, None), 9, 'wait', 'for kv-2'),
            ('so may its server', (NEW, {**NEW, 'state': 'down'}, NEW), 9, 'wait', 'for kv-1'),
            ('it is alone', (NEW, None, None), 999, 'wait', 'for a quorum'),
        ], persistent=False)


class Promotion(unittest.TestCase):
    def volunteers(self, members, away, persistent=True):
        return [number for number, one in enumerate(members) if one and one['state'] == 'replica' and
                start_rule.decide_promotion(group(number, *members, persistent=persistent), away)[0] == 'volunteer']

    def test_is_offered_by_the_newest_replica_if_the_data_of_the_primary_is_gone(self):
        def replica(**fields):
            return member('replica', position=position(**fields))

        for case, members, away, expected in [
            ('the primary is empty', (EMPTY, COLD, replica(offset=1001)), 0, [2]),
            ('the primary is stale', (STALE, replica(offset=1001), COLD), 0, [1]),
            ('offsets decide, not the time of the record', (EMPTY, replica(beat=101), replica(offset=1001)), 0, [2]),
            ('not offsets of another history', (EMPTY, replica(beat=9, history='b', offset=9999), COLD), 0, [2]),
            ('a later epoch decides', (EMPTY, replica(epoch=4, beat=999, history='b'), COLD), 0, [2]),
            ('only one has data', (EMPTY, EMPTY_REPLICA, COLD), 0, [2]),
            ('the primary has its data', (KEPT, COLD, COLD), 999, []),
            ('the primary is loading', (member('loading', position=position(0, 0)), COLD, COLD), 999, []),
            ('a replica is silent', (EMPTY, COLD, None), 999, []),
            ('Sentinel has a candidate', (EMPTY, replica(offset=1001), {**PROMOTABLE, 'state': 'down'}), 0, []),
            ('the primary may still return', (None, COLD, COLD), 59, []),
            ('the primary stays away', (None, COLD, COLD), 60, [1]),
            ('and the other replica is empty', (None, COLD, EMPTY_REPLICA), 999, []),
            ('and they have returned from a scale-down', (None, *[{**COLD, 'counted': False}] * 2), 999, []),
            ('and two of five are silent', (None, COLD, COLD, COLD, None), 999, []),
        ]:
            with self.subTest(case):
                self.assertEqual(expected, self.volunteers(members, away))

    def test_is_withdrawn_by_a_replica_that_was_cut_off(self):
        for beat, expected in [(100, False), (105, False), (106, True)]:
            other = member(position=position(beat=beat))
            self.assertEqual(expected, start_rule.has_missed_writes(group(1, None, PROMOTABLE, other)))

    def test_is_offered_by_the_first_replica_of_a_cache(self):
        self.assertEqual([], self.volunteers((None, EMPTY_REPLICA, EMPTY_REPLICA), 9, persistent=False))
        self.assertEqual([1], self.volunteers((None, EMPTY_REPLICA, EMPTY_REPLICA), 10, persistent=False))

    def test_gives_exactly_one_way_to_a_primary_if_all_members_respond(self):
        positions = [None, position(0, 0, '', 0), position(4), position(beat=99), position(), position(offset=1001)]
        for first, *others in itertools.product(positions, repeat=3):
            members = (member(position=first), *(member('replica', position=one) for one in others))
            starts = start_rule.decide_start(group(0, *members), 0)[0] != 'wait'
            self.assertEqual(1, starts + len(self.volunteers(members, 0)), members)
