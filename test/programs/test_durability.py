import itertools
import unittest

from cdk8s_patterns.engine.controller import durability
from cdk8s_patterns.postgresql.controller import dynamic_config
from postgresql.situations import CONFIG, LEADER, REPLICA, STARTING, cluster, decide, member_name, pod, seen, want

ASYNCHRONOUS = {'synchronous_mode': 'off', 'synchronous_mode_strict': False}
IF_AVAILABLE = {'synchronous_mode': 'quorum', 'synchronous_mode_strict': False}
NO_REPLICA = ('wait', 'orders-1 doesn\'t stream from the primary (starting): see its log; '
                          'orders-2 doesn\'t stream from the primary (starting): see its log')
STRICT = {'synchronous_mode': 'quorum', 'synchronous_mode_strict': True}


def config(promised, count=1):
    return {**CONFIG, **promised, 'synchronous_node_count': count}


def sync_state(leader, *standbys):
    return {'leader': member_name(leader), 'standbys': [member_name(number) for number in standbys], 'quorum': 0}


def scaling(declared, there, leader, sync, held, broken=(), receivers=range(5)):
    """A cluster with `declared` members, of which `there` exist, and the settings `held` in Patroni."""
    members = {number: LEADER if number == leader else STARTING if number in broken else REPLICA for number in there}
    return seen({number: pod(leaving=number >= declared) for number in there}, {**dict.fromkeys(range(declared)), **members},
                sync=sync, config=held, receivers=sorted(member_name(number) for number in (set(there) | set(range(declared))) & set(receivers)))


def configure(**settings):
    return 'configure', settings


# the observed state, what is declared, the step
STEPS = {
    # scale up
    '1 to 3: commits do not wait for a standby that does not exist yet': (
        scaling(3, [0], 0, sync_state(0), config(ASYNCHRONOUS)), want(config=config(STRICT)), configure(synchronous_mode='quorum')),
    '1 to 3: a standby that is being initialized confirms nothing': (
        scaling(3, [0, 1], 0, sync_state(0), config(IF_AVAILABLE), broken=[1]), want(config=config(STRICT)),
        ('wait', 'orders-2 has no pod yet')),
    '1 to 3: synchronous mode becomes strict once a standby is synchronous': (
        scaling(3, [0, 1], 0, sync_state(0, 1), config(IF_AVAILABLE)), want(config=config(STRICT)), configure(synchronous_mode_strict=True)),
    '1 to 5: two confirmations require two synchronous standbys': (
        scaling(5, [0, 1], 0, sync_state(0, 1), config(IF_AVAILABLE, 2)), want(5, config(STRICT, 2)),
        ('wait', 'orders-2 has no pod yet; orders-3 has no pod yet; orders-4 has no pod yet')),
    '3 to 5: more confirmations once enough standbys are synchronous': (
        scaling(5, [0, 1, 2], 0, sync_state(0, 1, 2), config(STRICT)), want(5, config(STRICT, 2)), configure(synchronous_node_count=2)),

    # scale down
    '3 to 1: a removed member is the primary, durability remains': (
        scaling(1, [0, 1, 2], 2, sync_state(2, 0, 1), config(STRICT)), want(1, config(ASYNCHRONOUS)),
        ('wait', 'orders-2 is the primary and is being removed: it switches over as soon as orders-0 follows it')),
    '3 to 1: the remaining member is the primary and no longer waits for standbys': (
        scaling(1, [0, 1, 2], 0, sync_state(0, 1, 2), config(STRICT)), want(1, config(ASYNCHRONOUS)),
        configure(synchronous_mode='off', synchronous_mode_strict=False)),
    '3 to 1: the other members stop': (
        scaling(1, [0, 1], 0, {'leader': None, 'standbys': [], 'quorum': 0}, config(ASYNCHRONOUS)), want(1, config(ASYNCHRONOUS)),
        ('wait', 'scaling down, these members stop when they are no longer needed: orders-1')),
    '5 to 3: the same number of confirmations while a removed member is synchronous': (
        scaling(3, [0, 1, 2, 3, 4], 0, sync_state(0, 1, 2, 3, 4), config(STRICT, 2)), want(config=config(STRICT, 1)),
        ('wait', 'scaling down, these members stop when they are no longer needed: orders-3, orders-4')),
    '5 to 3: fewer confirmations once no removed member is synchronous': (
        scaling(3, [0, 1, 2, 3, 4], 0, sync_state(0, 1, 2), config(STRICT, 2), receivers=[0, 1, 2]), want(config=config(STRICT, 1)),
        configure(synchronous_node_count=1)),
    '5 to 3: reports that no remaining member is streaming': (
        scaling(3, [0, 1, 2, 3, 4], 4, sync_state(4, 3), config(STRICT, 2)), want(config=config(STRICT, 1)),
        ('wait', 'orders-4 is the primary and is being removed: it switches over as soon as orders-0 or orders-1 or orders-2 follows it')),

    # change of the durability
    'to ZERO_LOSS without a streaming replica': (
        cluster(broken=[1, 2], config=config(IF_AVAILABLE), sync=sync_state(0)), want(config=config(STRICT)),
        NO_REPLICA),
    'to ZERO_LOSS with a streaming replica': (
        cluster(broken=[2], config=config(IF_AVAILABLE), sync=sync_state(0, 1)), want(config=config(STRICT)),
        configure(synchronous_mode_strict=True)),
    'from BEST_EFFORT to ZERO_LOSS: synchronous mode is enabled first': (
        cluster(config=config(ASYNCHRONOUS), sync={'leader': None, 'standbys': [], 'quorum': 0}), want(config=config(STRICT)),
        configure(synchronous_mode='quorum')),
    'the sync state is of another primary: no standby is synchronous yet': (
        cluster(config=config(IF_AVAILABLE), sync=sync_state(1, 0, 2)), want(config=config(STRICT)),
        ('wait', 'orders-0 has too few synchronous standbys for the declared durability')),
    'ZERO_LOSS remains if no replica is streaming any more': (
        cluster(broken=[1, 2], config=config(STRICT), sync=sync_state(0)), want(config=config(STRICT)), NO_REPLICA),
    'to AVAILABLE immediately': (
        cluster(broken=[1, 2], config=config(STRICT), sync=sync_state(0)), want(config=config(IF_AVAILABLE)),
        configure(synchronous_mode_strict=False)),
    'to BEST_EFFORT immediately': (
        cluster(config=config(STRICT), sync=sync_state(0, 1, 2)), want(config=config(ASYNCHRONOUS)),
        configure(synchronous_mode='off', synchronous_mode_strict=False)),
}


class DurabilitySettings(unittest.TestCase):
    def test_the_settings_change_only_when_their_condition_is_met(self):
        for title, (found, declared, step) in STEPS.items():
            with self.subTest(title):
                self.assertEqual(step, decide(declared, found))

    def combinations(self):
        """All durability settings, current and declared, for every primary and every sync state of up to five members."""
        settings = [config(promised, count) for promised in (ASYNCHRONOUS, IF_AVAILABLE, STRICT) for count in (1, 2)]
        for members, leader, held, declared in itertools.product((1, 3, 5), range(5), settings, settings):
            others = [number for number in range(5) if number != leader]
            for size in range(len(others) + 1):
                for counted in itertools.combinations(others, size):
                    found = {'leader': member_name(leader), 'sync': sync_state(leader, *counted), 'config': held}
                    yield members, leader, counted, held, declared, dynamic_config.durability_settings(want(members, declared), found)

    def test_the_settings_do_not_change_while_a_removed_member_is_the_primary(self):
        for members, leader, _, held, _, now in self.combinations():
            if leader >= members:
                self.assertEqual({key: held[key] for key in dynamic_config.DURABILITY}, now)

    def test_the_settings_become_strict_only_with_enough_streaming_standbys(self):
        for members, _, counted, held, declared, now in self.combinations():
            following = [number for number in counted if number < members]
            if dynamic_config.is_strict(now) and not dynamic_config.is_strict(held):
                self.assertGreaterEqual(len(following), declared['synchronous_node_count'])

    def test_the_settings_require_as_many_confirmations_while_a_removed_member_is_synchronous(self):
        for members, _, counted, held, _, now in self.combinations():
            if any(number >= members for number in counted):
                self.assertGreaterEqual(now['synchronous_node_count'], held['synchronous_node_count'])

    def test_the_settings_equal_the_declared_ones_once_exactly_the_remaining_members_are_synchronous(self):
        for members, leader, counted, _, declared, now in self.combinations():
            if leader < members and set(counted) == set(range(members)) - {leader} and len(counted) >= declared['synchronous_node_count']:
                self.assertEqual({key: declared[key] for key in dynamic_config.DURABILITY}, now)

    def test_the_settings_become_less_strict_for_a_single_member_even_if_others_are_still_synchronous(self):
        # the removed members are held until then
        for members, leader, _, _, declared, now in self.combinations():
            if members == 1 and leader == 0 and not dynamic_config.is_strict(declared):
                self.assertFalse(dynamic_config.is_strict(now))


class DurabilityRules(unittest.TestCase):
    def test_strict_mode_requires_enough_synchronous_members(self):
        self.assertTrue(durability.can_strengthen(['a', 'b', 'c'], ['b'], 1))
        self.assertFalse(durability.can_strengthen(['a', 'b', 'c'], [], 1))
        self.assertFalse(durability.can_strengthen(['a', 'b', 'c'], ['d', 'e'], 1))
        self.assertFalse(durability.can_strengthen(['a', 'b', 'c', 'd', 'e'], ['b', 'f'], 2))

    def test_fewer_confirmations_require_that_no_removed_member_is_synchronous(self):
        self.assertTrue(durability.can_shrink_quorum(['a', 'b'], ['b']))
        self.assertFalse(durability.can_shrink_quorum(['a', 'b'], ['b', 'c']))


if __name__ == '__main__':
    unittest.main()
