import itertools
import unittest
from unittest import mock

from cdk8s_patterns.postgresql.controller import failover
from postgresql.situations import CONFIG, EMPTY, LEADER, REPLICA, STARTING, decide, member, member_name, want, without_leader

STANDBY = member()
AVAILABLE = {**CONFIG, 'synchronous_mode_strict': False}
BEST_EFFORT = {**CONFIG, 'synchronous_mode': 'off'}
ALONE = {'leader': 'orders-0', 'standbys': [], 'quorum': 0}
DELETED = {**ALONE, 'leader': 'nobody'}
FIVE = ['orders-1', 'orders-2', 'orders-3', 'orders-4']
COMMON = {'announced': None, 'last_primary': None, 'last_timeline': 1, 'statefulset': {'namespace': 'shop'}}


def give_up(lost, survivor):
    return ('; if the data of %s is lost, continue at the risk of losing acknowledged writes: kubectl --namespace shop exec orders-%d -- '
            'env PATRONI_LOG_LEVEL=CRITICAL patronictl failover orders --candidate orders-%d --force' % (lost, survivor, survivor))


def wait(reason):
    return 'wait', 'no primary: ' + reason


START_0 = 'start orders-0, the last primary, or its node'
BACK_2 = 'orders-2, the last primary, must return, with 3 members declared again'


def candidate(number):
    return 'failover', 'orders-%d' % number


def down(*members, **changes):
    """The last primary, orders-0, doesn't respond, and had no synchronous standbys."""
    return without_leader(None, *members, **{'sync': ALONE, **changes})


SILENT_2 = wait('orders-2 doesn\'t respond, and may have writes that the others don\'t: start it, or its node')
# the observed state, the step if three members are declared with CONFIG
SITUATIONS = {
    # the last primary is unavailable, all other members respond
    'all other members are equal: the lowest ordinal is promoted': (down(STANDBY, STANDBY), candidate(1)),
    'one member has more WAL': (down(STANDBY, member(position=201)), candidate(2)),
    'one member is on a newer timeline': (down(STANDBY, member(timeline=6, position=150)), candidate(2)),
    'one member received WAL that it has not replayed': (down(member(position=210, replayed=200), STANDBY), candidate(1)),
    'two synchronous standbys, one confirmation was required': (
        down(STANDBY, STANDBY, sync={'leader': 'orders-0', 'standbys': ['orders-1', 'orders-2'], 'quorum': 1}), candidate(1)),
    'one synchronous standby, which had to confirm': (
        down(STANDBY, member(position=300), sync={'leader': 'orders-0', 'standbys': ['orders-1'], 'quorum': 0}), candidate(2)),
    'the last primary is another member': (without_leader(STANDBY, STANDBY, None, sync={**ALONE, 'leader': 'orders-2'}), candidate(0)),
    'the last primary is empty': (without_leader(EMPTY, STANDBY, member(position=201), sync=ALONE), candidate(2)),
    'the last primary is starting: the candidate does not depend on it': (without_leader(STARTING, STANDBY, STANDBY, sync=ALONE), candidate(1)),
    'the last primary is on a timeline of its own': (without_leader(member(timeline=6, position=900), STANDBY, STANDBY, sync=ALONE), candidate(1)),
    'the last primary was removed': (without_leader(STANDBY, STANDBY, STANDBY, sync={**ALONE, 'leader': 'orders-4'}), candidate(0)),

    # another member is missing
    'no member responds': (
        down(None, None),
        wait('orders-1 and orders-2 don\'t respond, and may have writes that the others don\'t: start them, or their nodes')),
    'one more member does not respond': (down(STANDBY, None), SILENT_2),
    'one more member does not respond, though the synchronous standbys do': (
        down(STANDBY, None, sync={'leader': 'orders-0', 'standbys': ['orders-1'], 'quorum': 0}), SILENT_2),
    'one more member is empty': (down(STANDBY, EMPTY), wait('no data on orders-2, which may have had the latest writes: ' + START_0)),
    'all members are empty: bootstrapped, then all volumes were lost': (
        without_leader(EMPTY, EMPTY, EMPTY, sync=ALONE),
        wait('no data on orders-1 and orders-2, which may have had the latest writes: '
             'orders-0, the last primary, has no data: attach its volume again')),
    'the last primary and one more member are empty: the user has to decide': (
        without_leader(EMPTY, EMPTY, STANDBY, sync=ALONE),
        wait('no data on orders-1, which may have had the latest writes: orders-0, the last primary, has no data: attach its volume again'
             + give_up('orders-0 and orders-1', 2))),
    'the last primary does not start, and may have acknowledged writes alone': (
        without_leader({**STARTING, 'failed': 3}, STANDBY, member(position=201), sync=ALONE, config=AVAILABLE),
        wait('orders-0 was the last primary, and may have acknowledged writes alone, as durability allows: orders-0, the last primary, must be '
             'promoted: see its log' + give_up('orders-0', 2))),
    'the WAL cannot be compared': (down(STANDBY, STANDBY, uncompared='too many clients'),
                                   wait('the WAL of the members has to be compared first, but a query fails: too many clients')),
    'one member is being initialized': (
        down(STANDBY, {**EMPTY, 'state': 'creating replica'}),
        wait('no data on orders-2, which may have had the latest writes: ' + START_0)),
    'one member is starting': (down(STANDBY, STARTING), wait('the server of orders-2 doesn\'t run yet: see its log for the progress')),
    'one member does not know its timeline': (
        down(STANDBY, member(timeline=None)),
        wait('the server of orders-2 doesn\'t run yet: see its log for the progress')),
    'one member belongs to another cluster': (
        down(STANDBY, member(system='8')),
        wait('the members have data of different clusters (orders-1 of 7, orders-2 of 8): attach the correct volume to each member')),
    'one member is still streaming': (
        down(STANDBY, member(state='streaming', idle=False)),
        wait('orders-2 still receives or replays WAL: waiting until it has finished')),
    'one is still replaying': (
        down(STANDBY, member(idle=False)), wait('orders-2 still receives or replays WAL: waiting until it has finished')),
    'two members have different WAL of the same timeline': (
        down(STANDBY, member(position=201), forked=['orders-1']),
        wait('orders-1 and the most up-to-date member have different WAL on the same timeline: delete the claim and the pod of one of them')),

    # another receiver may have confirmed writes
    'a WAL receiver is not a member': (down(STANDBY, STANDBY, receivers=['archive', 'orders-0', 'orders-1', 'orders-2']),
                                       wait('archive received WAL, isn\'t a member, and may have confirmed writes that no member has: ' + START_0)),
    'a WAL receiver is not a member, but all standbys were synchronous': (
        down(STANDBY, STANDBY, receivers=['archive', 'orders-1'], sync={'leader': 'orders-0', 'standbys': ['orders-1', 'orders-2'], 'quorum': 1}),
        candidate(1)),
    'a member was removed before all others were up to date': (
        down(STANDBY, STANDBY, receivers=['orders-0', 'orders-1', 'orders-2', 'orders-3']),
        wait('orders-3 received WAL, isn\'t a member, and may have confirmed writes that no member has, with 5 members declared again; otherwise '
             + START_0)),
    'synchronous standbys were removed, the remaining ones are too few': (
        down(STANDBY, STANDBY, sync={'leader': 'orders-0', 'standbys': FIVE, 'quorum': 2}),
        wait('1 more of orders-3 and orders-4 must respond, which may have the only copy of a write, with 5 members declared again; '
             'otherwise ' + START_0)),
    'synchronous standbys were removed, the remaining ones are enough': (
        down(STANDBY, STANDBY, sync={'leader': 'orders-0', 'standbys': FIVE[:3], 'quorum': 1}), candidate(1)),

    # there is a primary, or there may be one
    'two members report to be the primary': (
        without_leader(LEADER, LEADER, STANDBY, leader=None),
        wait('orders-0 and orders-1 each report to be the primary: the leader lock decides within 20 s')),
    'the lease has not expired': (
        down(STANDBY, member(unlocked=False)),
        wait('orders-0 may still hold the leader lock, according to orders-2: it expires within 20 s')),
    'the lease has not expired, and the last primary is unknown': (
        down(member(unlocked=False), STANDBY, sync={**ALONE, 'leader': None}), wait('another member may still hold the leader lock, according to '
             'orders-1: it expires within 20 s')),
    'the API server is unavailable, and the primary runs in failsafe mode': (
        down(REPLICA, REPLICA),
        wait('orders-0 may still hold the leader lock, according to orders-1: it expires within 20 s')),
    'Patroni is paused': (down(STANDBY, STANDBY, paused=True), wait('Patroni is paused: patronictl resume')),

    # no confirmation was required
    'never bootstrapped': (
        without_leader(EMPTY, None, None, config={}, sync={'leader': None, 'standbys': [], 'quorum': 0}),
        wait('not bootstrapped yet, which the first member to start does: orders-0 has no data yet: see its log for the progress; '
             'orders-1 doesn\'t respond: check its log and its node; orders-2 doesn\'t respond: check its log and its node')),
    'AVAILABLE: the last primary may have confirmed writes alone': (
        down(STANDBY, STANDBY, config=AVAILABLE),
        wait('orders-0 was the last primary, and may have acknowledged writes alone, as durability allows: ' + START_0)),
    'AVAILABLE: the last primary had synchronous standbys': (
        down(STANDBY, STANDBY, config=AVAILABLE, sync={'leader': 'orders-0', 'standbys': ['orders-1', 'orders-2'], 'quorum': 1}), candidate(1)),
    'BEST_EFFORT': (down(STANDBY, STANDBY, config=BEST_EFFORT),
                    wait('orders-0 was the last primary, and may have acknowledged writes alone, as durability allows: ' + START_0)),
    'BEST_EFFORT: Patroni records no sync state': (
        down(STANDBY, STANDBY, config=BEST_EFFORT, sync={'leader': None, 'standbys': [], 'quorum': 0}), wait('the last primary is unknown, '
             'and may have acknowledged writes alone, as durability allows: all members have to run')),
}


# Patroni's ConfigMaps were deleted while no member was running; the observed state, the step
DECIDE = 'the last primary is unknown: start all members with their data'
SYNC_STATE_DELETED = {
    'all members have data: the lowest ordinal is promoted': (without_leader(STANDBY, STANDBY, STANDBY, sync=DELETED), candidate(0)),
    'one member has more WAL': (without_leader(STANDBY, member(position=201), STANDBY, sync=DELETED), candidate(1)),
    'a newer timeline counts more than the WAL position': (
        without_leader(member(position=900), STANDBY, member(timeline=6, position=150), sync=DELETED), candidate(2)),
    'any durability': (without_leader(STANDBY, STANDBY, member(position=201), sync=DELETED, config=AVAILABLE), candidate(2)),
    'one member does not respond': (without_leader(STANDBY, STANDBY, None, sync=DELETED), SILENT_2),
    'one is empty': (without_leader(STANDBY, STANDBY, EMPTY, sync=DELETED),
                     wait('no data on orders-2, which may have had the latest writes: ' + DECIDE + give_up('orders-2', 0))),
    'one member is starting': (without_leader(STANDBY, STANDBY, STARTING, sync=DELETED),
                        wait('the server of orders-2 doesn\'t run yet: see its log for the progress')),
    'a removed member may have received WAL': (
        without_leader(STANDBY, STANDBY, STANDBY, sync=DELETED, receivers=FIVE[:3]),
        wait('orders-3 received WAL, isn\'t a member, and may have confirmed writes that no member has, with 5 members declared again; otherwise '
             + DECIDE)),
    'the lease has not expired': (without_leader(STANDBY, STANDBY, member(unlocked=False), sync=DELETED),
                              wait('another member may still hold the leader lock, according to orders-2: it expires within 20 s')),
}

# three members were declared, now only orders-0 is; the observed state, the step
SCALED_DOWN = {
    'the last primary is gone, the remaining member had to confirm': (
        without_leader(STANDBY, sync={'leader': 'orders-2', 'standbys': ['orders-0'], 'quorum': 0}), candidate(0)),
    'the last primary is gone, another removed member may have confirmed': (
        without_leader(STANDBY, sync={'leader': 'orders-2', 'standbys': ['orders-0', 'orders-1'], 'quorum': 1}),
        wait('1 more of orders-1 must respond, which may have the only copy of a write, with 3 members declared again; otherwise ' + BACK_2)),
    'a removed member is still running and stands still': (
        without_leader(STANDBY, STANDBY, sync={'leader': 'orders-2', 'standbys': ['orders-0', 'orders-1'], 'quorum': 1}), candidate(0)),
    'a removed member is still running and has more WAL': (
        without_leader(STANDBY, member(position=201), sync={'leader': 'orders-2', 'standbys': ['orders-0', 'orders-1'], 'quorum': 1}), candidate(1)),
    'a removed member is still running and does not stand still yet': (
        without_leader(STANDBY, member(idle=False), sync={'leader': 'orders-2', 'standbys': ['orders-0', 'orders-1'], 'quorum': 1}),
        wait('1 more of orders-1 must respond, which may have the only copy of a write, with 3 members declared again; otherwise ' + BACK_2)),
    'a removed member has data of another cluster': (
        without_leader(STANDBY, member(system='8'), sync={'leader': 'orders-2', 'standbys': ['orders-0', 'orders-1'], 'quorum': 1}),
        wait('the members have data of different clusters (orders-0 of 7, orders-1 of 8): attach the correct volume to each member')),
    'no synchronous standbys, a removed member received WAL': (
        without_leader(STANDBY, sync={**ALONE, 'leader': 'orders-2'}, receivers=['orders-0', 'orders-1', 'orders-2']),
        wait('orders-1 received WAL, isn\'t a member, and may have confirmed writes that no member has, with 3 members declared again; otherwise '
             + BACK_2)),
    'the last primary is gone and may have confirmed writes alone': (
        without_leader(STANDBY, sync={**ALONE, 'leader': 'orders-2'}, config=AVAILABLE),
        wait('orders-2 was the last primary, and may have acknowledged writes alone, as durability allows: ' + BACK_2)),
    'the remaining member was the last primary': (
        without_leader(STANDBY, sync={**ALONE, 'leader': 'orders-0'}),
        wait('there is only one member, and orders-0 isn\'t the primary yet (running): see its log')),
    'no remaining member responds': (
        without_leader(None, STANDBY, sync={'leader': 'orders-2', 'standbys': ['orders-0', 'orders-1'], 'quorum': 1}),
        wait('orders-0 doesn\'t respond, and may have writes that the others don\'t: start it, or its node')),
}


class FailoverCandidate(unittest.TestCase):
    def test_is_the_last_primary_behind_an_old_timeline_only_if_no_member_can_be_newer(self):
        old = member(timeline=4, position=900)
        for third, is_chosen in ((EMPTY, True), (STANDBY, True), (None, False), (STARTING, False),
                                 (member(idle=False), False), (member(position=201), False), (member(timeline=6), False)):
            with self.subTest(third):
                found = without_leader(STANDBY, old, third, last_primary='orders-0')
                self.assertEqual(is_chosen, failover.next_step(want(), found) == candidate(0))

    def test_is_not_the_last_primary_behind_an_old_timeline_while_writes_may_be_elsewhere(self):
        removed = {'leader': 'orders-0', 'standbys': ['orders-1', 'orders-2', 'orders-3'], 'quorum': 1}
        for third, changes in ((EMPTY, {'sync': removed}), (EMPTY, {'sync': ALONE, 'receivers': ['orders-3']}),
                               (EMPTY, {'sync': {**ALONE, 'standbys': ['orders-2']}, 'receivers': ['orders-3']}),
                               (STANDBY, {'forked': ['orders-2']}), (member(system='8'), {})):
            with self.subTest(changes):
                found = without_leader(STANDBY, member(timeline=4, position=900), third, last_primary='orders-0', **changes)
                self.assertEqual('wait', failover.next_step(want(), found)[0])

    def test_is_not_a_last_primary_whose_volume_is_older_than_the_history(self):
        for sync in (None, ALONE, {**ALONE, 'leader': None}):
            for recorded, step in ((4, 'failover'), (5, 'failover'), (6, 'wait')):
                with self.subTest(sync=sync, recorded=recorded):
                    found = without_leader(member(timeline=5), member(timeline=4, position=900), EMPTY,
                                           sync=sync, last_primary='orders-0', last_timeline=recorded)
                    self.assertEqual(step, failover.next_step(want(), found)[0])

    def test_removed_members_are_only_required_if_they_may_have_writes_that_others_lack(self):
        for title, (found, step) in SCALED_DOWN.items():
            with self.subTest(title):
                self.assertEqual(step, failover.next_step(want(1), found))

    def test_names_the_lowest_member_count_that_restores_the_removed_members(self):
        for number, members in ((1, 3), (2, 3), (3, 5), (4, 5), (5, 7), (6, 7)):
            self.assertEqual(', with %d members declared again' % members, failover.scale_up_advice(want(1), [member_name(number)]))
        self.assertEqual('', failover.scale_up_advice(want(3), [member_name(2), 'archive', 'archive-7']))

    def test_all_members_are_required_if_the_sync_state_is_deleted(self):
        for title, (found, step) in SYNC_STATE_DELETED.items():
            with self.subTest(title):
                self.assertEqual(step, failover.next_step(want(), found))
        self.assertEqual(candidate(0), failover.next_step(want(1), without_leader(STANDBY, sync=DELETED)))

    def test_single_member_is_waited_for(self):
        self.assertEqual(wait('there is only one member, and orders-0 doesn\'t respond: check its log and its node'),
                         failover.next_step(want(1), down(sync={**ALONE, 'leader': None})))

    def test_is_the_most_up_to_date_member_or_the_reason_to_wait(self):
        for title, (found, step) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual(step, failover.next_step(want(), found))

    def test_is_chosen_without_a_primary_whatever_the_state_of_the_pods(self):
        for title, (found, step) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual(step, decide(want(), dict(found, settled=False)))


# A model of which the decision sees a part: the fate of each member. The newest confirmed write is at 200; a member without it
# is at 100.
FATES = {
    'full': STANDBY, 'behind': member(position=100, replayed=100), 'silent': None, 'empty': EMPTY, 'starting': STARTING,
    'moving': member(position=100, replayed=100, idle=False),
    'foreign': member(system='8', position=900), 'elected': member(timeline=6, position=250),
}
# A member with this fate may have confirmed the write, as far as can be observed.
MAY_HAVE_WRITE = ('full', 'silent', 'empty', 'starting', 'moving', 'elected')
# If it did, promoting a member with this fate keeps the write: a member that was elected since had the consent of a majority.
HAS_WRITE = ('full', 'elected')


def models(size, last=0):
    """Every fate of every member except the last primary, with every sync state that it may have recorded, and the number of confirmations."""
    others = [member_name(i) for i in range(size) if i != last]
    for fates in itertools.product(FATES, repeat=size - 1):
        found = {name: FATES[fate] for name, fate in zip(others, fates)}
        for standbys, confirmations in [((), 1)] + [(others, number) for number in range(1, size // 2 + 1)] + [(others[:1], 1)]:
            sync = {'leader': member_name(last), 'standbys': list(standbys), 'quorum': len(standbys) - confirmations if standbys else 0}
            yield dict(zip(others, fates)), found, sync, confirmations


def kept(fates, sync, confirmations, leader):
    """Whether the new primary has a write that was confirmed under this sync state, whichever members confirmed it."""
    could = [name for name in (sync['standbys'] or fates) if fates[name] in MAY_HAVE_WRITE]
    return fates[leader] in HAS_WRITE or not any(leader not in who for who in itertools.combinations(could, confirmations))


class FailoverModel(unittest.TestCase):
    """All combinations of states of three and of five members, with every sync state of the last primary."""

    def violations(self, size, first=False):
        declared, config = want(size), CONFIG
        for fates, found, sync, confirmations in models(size):
            seen = {'members': {**found, member_name(0): None}, 'sync': sync, 'config': config, 'paused': False, 'forked': [],
                    'uncompared': None, **COMMON,
                    'pods': {}, 'refused': {}, 'receivers': declared['members']}
            step, leader = failover.next_step(declared, seen)
            if step == 'failover' and not kept(fates, sync, confirmations, leader):
                yield fates, sync, leader
                if first:
                    return

    def test_no_confirmed_write_is_lost(self):
        for size in (3, 5):
            with self.subTest(size=size):
                self.assertEqual([], list(self.violations(size)))

    def test_no_confirmed_write_is_lost_after_the_sync_state_was_deleted(self):
        for fates in itertools.product(FATES, repeat=3):
            found = dict(zip(want()['members'], (FATES[fate] for fate in fates)))
            seen = {'members': found, 'sync': DELETED, 'config': CONFIG, 'paused': False, 'forked': [],
                    'uncompared': None, **COMMON, 'pods': {}, 'refused': {},
                    'receivers': want()['members']}
            step, leader = failover.next_step(want(), seen)
            if step == 'failover':
                self.assertTrue(kept(dict(zip(want()['members'], fates)), DELETED, 1, leader), (fates, leader))
            self.assertEqual(set(fates) <= {'full', 'behind', 'elected'} or set(fates) == {'foreign'}, step == 'failover', fates)

    def test_no_confirmed_write_is_lost_during_a_scale_down(self):
        for size, declared in ((3, 1), (5, 3), (5, 1)):
            for last in (0, size - 1):
                for fates, found, sync, confirmations in models(size, last):
                    # a removed member that doesn't respond is gone; the position of members that don't stand still is unknown
                    seen = {'members': {**found, member_name(last): None}, 'sync': sync, 'config': CONFIG, 'paused': False, 'forked': [],
                            'uncompared': None, **COMMON,
                            'receivers': want(size)['members'], 'pods': {}, 'refused': {}}
                    step, leader = failover.next_step(want(declared), seen)
                    if step == 'failover':
                        self.assertTrue(kept(fates, sync, confirmations, leader), (declared, fates, sync, leader))

    def test_a_member_is_promoted_if_all_others_have_data_and_stand_still(self):
        for size in (3, 5):
            for fates, found, sync, _ in models(size):
                if set(fates.values()) <= {'full', 'behind', 'elected'}:
                    seen = {'members': {**found, member_name(0): None}, 'sync': sync, 'config': CONFIG, 'paused': False, 'forked': [],
                    'uncompared': None, **COMMON,
                    'pods': {}, 'refused': {},
                            'receivers': want(size)['members']}
                    self.assertEqual('failover', failover.next_step(want(size), seen)[0])

    def test_decision_does_not_depend_on_the_last_primary(self):
        for fates, found, sync, _ in models(3):
            steps = [failover.next_step(want(), {'members': {**found, member_name(0): state}, 'sync': sync, 'config': CONFIG, 'paused': False,
                                                'pods': {}, 'refused': {}, 'forked': [],
                                                'uncompared': None, **COMMON, 'receivers': want()['members']})
                     for state in (None, EMPTY, STARTING, STANDBY)]
            # except for the message on how to restore the last primary
            self.assertEqual(1, len({step if step[0] == 'failover' else 'wait' for step in steps}), (fates, sync))

    def test_no_member_is_promoted_while_there_is_or_may_be_a_primary(self):
        for fates in itertools.product(list(FATES.values()) + [LEADER, REPLICA, member(unlocked=False)], repeat=3):
            found = dict(zip(want()['members'], fates))
            seen = {'members': found, 'sync': ALONE, 'config': CONFIG, 'paused': False, 'forked': [], 'uncompared': None, **COMMON,
                    'pods': {}, 'refused': {}, 'receivers': want()['members']}
            if any(state and not state['unlocked'] for state in fates):
                self.assertEqual('wait', failover.next_step(want(), seen)[0])

    # what goes wrong without a rule, if it isn't a lost write in one of the models above
    OTHER_FAULTS = {
        failover.no_primary: without_leader({**LEADER, 'unlocked': True}, STANDBY, STANDBY, leader=None, sync=ALONE),
        failover.lock_expired: down(member(unlocked=False), STANDBY),
        failover.not_paused: down(STANDBY, STANDBY, paused=True),
        failover.synchronous: down(STANDBY, STANDBY, config=AVAILABLE),
        failover.receivers_respond: down(STANDBY, STANDBY, receivers=['archive']),
        failover.one_cluster: down(STANDBY, member(system='8')),
        failover.one_branch: down(STANDBY, STANDBY, forked=['orders-2']),
    }

    def test_every_rule_is_necessary(self):
        for rule in failover.RULES:
            with self.subTest(rule.__name__), mock.patch.object(failover, 'RULES', [one for one in failover.RULES if one is not rule]):
                if rule in self.OTHER_FAULTS:
                    self.assertEqual('failover', failover.next_step(want(), self.OTHER_FAULTS[rule])[0])
                else:
                    self.assertTrue(list(self.violations(3, first=True)), 'the rule is unnecessary')


if __name__ == '__main__':
    unittest.main()
