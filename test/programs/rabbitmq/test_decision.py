import functools
import unittest

from cdk8s_patterns.engine import approval
from cdk8s_patterns.rabbitmq.controller import decision

DECISIONS = decision.Decisions('shop')
reconcile, finish = functools.partial(DECISIONS.reconcile, {}), functools.partial(DECISIONS.finish, {})


def seen(declared, pods, queues=None, **nodes):
    """Pods are `stays`, `stops` or `away`. Nodes are `runs` (default), `drained`, `gone` or `none`."""
    names = {'events-' + number: how for number, how in zip('01234', pods.split())}
    states = {name: 'runs' for name in names}
    states.update({'events-' + number[1:]: how for number, how in nodes.items()})
    return {
        'statefulset': {'name': 'events', 'namespace': 'shop'}, 'declared': declared, 'queues': queues, 'removals': [],
        'failed_check': None,
        'links': {'wrong': [], 'waits': []}, 'plugins_enabled': True, 'lacks_leader': False, 'shrunk': [], 'lagging': {}, 'orders': {},
        'may_lag': False, 'other_claims': {},
        'just_deleted': [], 'members': {}, 'claim_uids': {},
        'pods': {name: {'uid': 'u' + name[-1], 'leaving': how == 'stops'} for name, how in names.items() if how != 'away'},
        'nodes': {name: {'node': 'rabbit@' + name, 'running': how != 'gone', 'drained': how == 'drained'}
                  for name, how in states.items() if how != 'none'},
    }


def queue(members, kind='quorum', messages=1):
    return {'name': 'q', 'vhost': '/', 'type': kind, 'messages': messages, 'members': ['events-' + number for number in members]}


ALL, STAYING = queue('01234'), queue('012')


class FailedCheck(unittest.TestCase):
    def test_is_a_reason_to_wait(self):
        self.assertEqual(('wait', 'no response'), finish({**updated(), 'failed_check': 'no response'}))


class PodOrders(unittest.TestCase):
    def test_are_empty_if_no_pod_is_terminating(self):
        self.assertEqual({}, decision.orders(seen(3, 'stays stays stays')))

    def test_let_a_declared_member_restart(self):
        self.assertEqual({'u1': 'return'}, decision.orders(seen(3, 'stays stops stays')))

    def test_wait_a_loop_before_they_take_a_deletion_for_a_restart(self):
        self.assertEqual({'u1': 'return'}, decision.orders({**seen(3, 'stays stops stops'), 'just_deleted': ['u2']}))

    def test_let_all_members_stop_together(self):
        self.assertEqual({'u0': 'end', 'u1': 'end', 'u2': 'end'}, decision.orders(seen(3, 'stops stops stops')))
        self.assertEqual({'u0': 'end', 'u1': 'end', 'u2': 'end'}, decision.orders(seen(0, 'stops stops stops')))

    def test_hold_removed_members_while_all_declared_ones_restart(self):
        found = seen(1, 'stops stops stops', [queue('012')])
        self.assertEqual({'u0': 'return', 'u1': 'hold', 'u2': 'drain'}, decision.orders(found))

    def test_forget_no_node_whose_queue_has_no_majority_to_remove_it(self):
        found = seen(1, 'stays away stops stops stops', [queue('012')], _1='gone', _2='gone')
        self.assertEqual({'hold'}, set(decision.orders(found).values()))
        self.assertIn('q in / has no majority without it', reconcile(found)[1])

    def test_are_not_sent_when_removed_members_have_stopped_with_the_majority(self):
        step, why = DECISIONS.record_state({}, {**seen(1, 'stays away', [queue('01')], _1='gone'), 'orders': {}})
        self.assertEqual(('wait', 'events-1 stopped before leaving the cluster'), (step, why.partition(',')[0]))
        self.assertIn('scale up again', why)

    def test_hold_removed_members_except_the_last_one(self):
        orders = decision.orders(seen(3, 'stays stays stays stops stops', [ALL]))
        self.assertEqual({'u3': 'hold', 'u4': 'drain'}, orders)

    def test_hold_removed_members_until_queues_are_known(self):
        self.assertEqual({'u3': 'hold', 'u4': 'hold'}, decision.orders(seen(3, 'stays stays stays stops stops')))

    def test_hold_removed_members_while_a_remaining_one_is_unavailable_or_lacks_a_replica(self):
        self.assertEqual({'u3': 'hold', 'u4': 'hold'}, decision.orders(seen(3, 'stays stays stays stops stops', [ALL], _2='gone')))
        self.assertEqual({'u3': 'hold', 'u4': 'hold'}, decision.orders(seen(3, 'stays stays stays stops stops', [ALL, queue('0134')])))

    def test_release_the_last_member_when_it_is_drained_and_has_no_replicas(self):
        self.assertEqual('hold', decision.orders(seen(3, 'stays stays stays stops stops', [ALL], _4='drained'))['u4'])
        self.assertEqual('leave', decision.orders(seen(3, 'stays stays stays stops stops', [queue('0123')], _4='drained'))['u4'])

    def test_hold_a_removed_member_until_its_data_deletion_is_confirmed(self):
        found = seen(3, 'stays stays stays stops stops', [ALL])
        found['statefulset']['annotations'] = {approval.REQUIRED: 'true'}
        self.assertEqual('hold', decision.orders(found)['u4'])
        step, why = reconcile(found)
        self.assertEqual('wait', step)
        found['statefulset']['annotations'][approval.APPROVED] = why.rpartition('=')[2]
        self.assertEqual('drain', decision.orders(found)['u4'])
        self.assertIsNone(reconcile(found))

    def test_release_removed_members_one_after_the_other(self):
        self.assertEqual({'u1': 'hold', 'u2': 'leave'}, decision.orders(seen(1, 'stays stops stops', [queue('01')], _2='drained')))
        self.assertEqual({'u1': 'leave', 'u2': 'hold'}, decision.orders(seen(1, 'stays stops stops', [queue('0')], _1='drained', _2='none')))

    def test_hold_the_other_removed_members_until_a_stopped_node_has_left_the_cluster(self):
        self.assertEqual({'u1': 'hold', 'u2': 'hold'}, decision.orders(seen(1, 'stays stops stops', [queue('01')], _2='gone')))
        self.assertEqual({'u1': 'hold', 'events-0': 'forget events-2'}, decision.orders(seen(1, 'stays stops away', [queue('01')], _2='gone')))

    def test_count_on_no_node_that_runs_without_a_pod(self):
        for pods, held, orphan in (('stays stops away', 'u1', 'events-2'), ('stays away stops', 'u2', 'events-1')):
            for members in ('0', '01', '02', '012'):
                found = seen(1, pods, [queue(members)], _1='drained', _2='drained')
                self.assertEqual({held: 'hold', orphan: 'return'}, decision.orders(found))
                self.assertEqual(('wait', orphan + ' still runs'), (reconcile(found)[0], reconcile(found)[1].partition(',')[0]))

    def test_end_the_hook_of_a_force_deleted_pod(self):
        for command in ('hold', 'drain', 'shed', 'return'):
            orders = {'u1': 'hold', 'u2': command, 'events-0': 'copy streams to events-1'}
            self.assertEqual({'u1': 'hold', 'u2': 'return', 'events-2': 'return'},
                             decision.orders({**seen(1, 'stays stops away', [queue('012')]), 'orders': orders}))
            self.assertEqual({'u1': 'hold'}, decision.orders({**seen(1, 'stays stops away', [queue('012')], _2='gone'), 'orders': orders}))

    def test_hold_a_member_that_has_the_only_replica_of_a_queue(self):
        alone = queue('4', 'classic')
        self.assertEqual('hold', decision.orders(seen(3, 'stays stays stays stays stops', [STAYING, alone], _4='drained'))['u4'])
        self.assertEqual('leave', decision.orders(seen(3, 'stays stays stays stays stops', [STAYING, queue('4', 'classic', 0)], _4='drained'))['u4'])

    def test_forget_a_node_whose_pod_is_gone(self):
        self.assertEqual({'events-0': 'forget events-3'}, decision.orders(seen(3, 'stays stays stays away', [STAYING], _3='gone')))

    def test_forget_a_node_only_after_each_queue_has_removed_its_replica(self):
        found = seen(3, 'stays stays stays away', [queue('0123')], _3='gone')
        self.assertEqual(({}, ('shrink', 'events-3')), (decision.orders(found), reconcile(found)))
        found['shrunk'] = ['events-3']
        self.assertEqual(({}, None), (decision.orders(found), reconcile(found)))
        self.assertIn('hasn\'t removed its replica', decision.waiting(found)[1])

    def test_hold_a_member_whose_classic_queue_reports_no_message_count(self):
        self.assertEqual({'u3': 'hold'}, decision.orders(seen(3, 'stays stays stays stops', [queue('3', 'classic', None)], _3='drained')))

    def test_forget_no_node_with_the_only_replica_of_a_queue(self):
        for kind in ('classic', 'quorum'):
            found = seen(3, 'stays stays stays away', [queue('3', kind, None)], _3='gone')
            self.assertEqual({}, decision.orders(found))
            self.assertIn('rabbitmqctl forget_cluster_node rabbit@events-3', decision.waiting(found)[1])

    def test_forget_a_node_only_after_a_required_confirmation(self):
        found = seen(3, 'stays stays stays away', [STAYING], _3='gone')
        found['statefulset']['annotations'] = {approval.REQUIRED: 'true'}
        self.assertEqual({}, decision.orders(found))
        found['statefulset']['annotations'][approval.APPROVED] = decision.waiting(found)[1].rpartition('=')[2]
        self.assertEqual({'events-0': 'forget events-3'}, decision.orders(found))

    def test_forget_no_node_that_is_declared_or_has_a_pod(self):
        self.assertEqual({}, decision.orders(seen(5, 'stays stays stays away', _3='gone')))
        self.assertEqual({'u3': 'hold'}, decision.orders(seen(3, 'stays stays stays stops', [STAYING], _3='gone')))
        self.assertEqual({}, decision.orders(seen(0, 'away', _0='gone')))


class StreamReplicas(unittest.TestCase):
    def test_are_added_to_new_members(self):
        self.assertEqual({'events-0': 'copy streams to events-1'}, decision.orders(seen(3, 'stays stays stays', [queue('0', 'stream')])))
        self.assertEqual({'events-0': 'copy streams to events-2'}, decision.orders(seen(3, 'stays stays stays', [queue('01', 'stream')])))
        self.assertEqual({}, decision.orders(seen(3, 'stays stays stays', [queue('012', 'stream')])))

    def test_are_not_added_to_unavailable_or_terminating_members(self):
        self.assertEqual({}, decision.orders(seen(3, 'stays stays stays', [queue('01', 'stream')], _2='gone')))
        self.assertEqual({'u2': 'return'}, decision.orders(seen(3, 'stays stays stops', [queue('01', 'stream')])))

    def test_are_added_after_a_node_was_forgotten(self):
        self.assertEqual({'events-0': 'forget events-3'}, decision.orders(seen(3, 'stays stays stays away', [queue('0', 'stream')], _3='gone')))

    def test_are_added_to_remaining_members_before_a_removed_one_is_released(self):
        self.assertEqual({'u3': 'hold', 'events-0': 'copy streams to events-2'},
                         decision.orders(seen(3, 'stays stays stays stops', [queue('013', 'stream')])))

    def test_are_deleted_from_a_removed_member_after_it_was_drained(self):
        everywhere = queue('0123', 'stream')
        self.assertEqual({'u3': 'drain'}, decision.orders(seen(3, 'stays stays stays stops', [everywhere])))
        self.assertEqual({'u3': 'shed'}, decision.orders(seen(3, 'stays stays stays stops', [everywhere], _3='drained')))
        self.assertEqual({'u3': 'leave'}, decision.orders(seen(3, 'stays stays stays stops', [queue('012', 'stream')], _3='drained')))


class NewMembers(unittest.TestCase):
    def test_get_their_replicas_before_the_cluster_counts_as_settled(self):
        self.assertEqual(('grow', 'events-1'), finish({**updated(), 'queues': [queue('0')]}))
        self.assertEqual(('wait', 'events-2 has no replica of each stream yet'), finish({**updated(), 'queues': [queue('01', 'stream')]}))
        self.assertIsNone(finish({**updated(), 'queues': [STAYING, queue('0', 'classic')]}))

    def test_are_reported_until_they_have_copied_their_queues(self):
        self.assertEqual(('wait', 'events-1 is still copying work in /: replace no other volume until it has finished'),
                         finish({**updated(), 'lagging': {'events-1': 'work in /'}}))

    def test_wait_for_their_replicas_while_a_queue_has_no_leader(self):
        lacking = {'queues': [queue('0')], 'lacks_leader': True}
        waits = ('wait', 'events-1 has no replica of each quorum queue yet')
        self.assertEqual(waits, finish({**updated(), **lacking}))
        self.assertEqual(waits, reconcile({**seen(3, 'stays stays stays stops'), **lacking}))


class CorrectQueues(unittest.TestCase):
    def test_does_nothing_without_removed_members(self):
        self.assertIsNone(reconcile(seen(3, 'stays stops stays', [STAYING])))

    def test_adds_replicas_to_remaining_members_first(self):
        self.assertEqual(('grow', 'events-2'), reconcile(seen(3, 'stays stays stays stops', [queue('013')])))

    def test_waits_for_remaining_members(self):
        self.assertIsNone(reconcile(seen(3, 'stays stays stays stops', [queue('013')], _2='gone')))

    def test_deletes_the_replicas_of_a_drained_member(self):
        self.assertIsNone(reconcile(seen(3, 'stays stays stays stops', [queue('0123')])))
        self.assertEqual(('shrink', 'events-3'), reconcile(seen(3, 'stays stays stays stops', [queue('0123')], _3='drained')))
        self.assertIsNone(reconcile(seen(3, 'stays stays stays stops', [STAYING], _3='drained')))

    def test_reports_queues_whose_only_replica_is_on_a_removed_member(self):
        step, why = reconcile(seen(3, 'stays stays stays stops', [queue('3', 'stream')], _3='drained'))
        self.assertEqual(('wait', 'events-3 has the only replica of q in /: consume its messages, delete it, or scale up again'), (step, why))


def can_define(observed):
    return decision.definitions_blocker(observed, ['events-0', 'events-1', 'events-2']) is None


class ChangesConfirmed(unittest.TestCase):
    def test_requires_a_majority_of_nodes(self):
        self.assertTrue(DECISIONS.can_provision({**seen(3, 'stays stays stays', _1='gone'), 'streams': False}))
        self.assertFalse(DECISIONS.can_provision({**seen(3, 'stays stays stays', _1='gone', _2='gone'), 'streams': False}))

    def test_requires_all_declared_members_for_streams(self):
        self.assertTrue(can_define({**seen(3, 'stays stays stays'), 'streams': True}))
        self.assertFalse(can_define({**seen(3, 'stays stays stays', _1='none', _2='none'), 'streams': True}))
        self.assertFalse(can_define({**seen(3, 'stays stays stays stays', _2='gone'), 'streams': True}))


    def test_requires_the_plugins_of_links_on_all_members(self):
        self.assertFalse(can_define({**seen(3, 'stays stays stays'), 'streams': False, 'plugins_enabled': False}))


def feature(name, state='disabled', stability='stable'):
    return {'name': name, 'state': state, 'stability': stability}


def updated(*features, versions='4.3.6 4.3.6 4.3.6', **nodes):
    reported = dict(zip(('events-0', 'events-1', 'events-2'), (None if one == '?' else one for one in versions.split())))
    return {**seen(3, 'stays stays stays', **nodes), 'features': features, 'versions': reported}


class FeatureFlags(unittest.TestCase):
    def test_are_enabled_once_all_members_run_the_version_that_introduced_them(self):
        self.assertEqual(('enable', ['a', 'b']), finish(updated(feature('b'), feature('a'), feature('old', 'enabled', 'required'))))

    def test_require_no_step_if_all_are_enabled(self):
        self.assertIsNone(finish(updated(feature('old', 'enabled'))))

    def test_remain_disabled_if_they_are_experimental_or_unavailable_on_a_member(self):
        off = [feature('a', stability='experimental'), feature('b', 'unavailable'), feature('c', 'state_changing')]
        self.assertIsNone(finish(updated(*off)))

    def test_wait_while_members_run_different_versions(self):
        self.assertEqual(('wait', 'members run 4.2.9 and 4.3.6: feature flags are enabled when all run the same version'),
                         finish(updated(feature('a'), versions='4.3.6 4.2.9 4.3.6')))

    def test_wait_for_a_member_with_an_unknown_version(self):
        self.assertEqual('wait', finish(updated(feature('a'), versions='4.3.6 ? 4.3.6'))[0])

    def test_wait_for_an_unavailable_member(self):
        step, why = finish(updated(feature('a'), _1='gone'))
        self.assertEqual('wait', step)
        self.assertIn('events-1 responds, but isn\'t connected', why)
        self.assertIsNone(finish(updated(feature('a'), _3='gone')))


def removal(name, held=None):
    return {'what': 'the queue ' + name, 'delete': [['queues', '/', name]], 'held': held}


class RemoveObjects(unittest.TestCase):
    def test_one_after_another_and_skips_those_in_use(self):
        removals = [removal('a', 'a has 1 message'), removal('b'), removal('c')]
        self.assertEqual(('remove', {'what': 'the queue b', 'paths': [['queues', '/', 'b']]}), finish({**updated(), 'removals': removals}))

    def test_reports_why_objects_remain(self):
        removals = [removal('a', 'a has 1 message'), removal('b', 'b has 2 consumers')]
        self.assertEqual(('wait', 'a has 1 message; b has 2 consumers'), finish({**updated(), 'removals': removals}))

    def test_reports_waiting_links_too(self):
        links = {'wrong': [], 'waits': ['the shovel s in / waits']}
        self.assertEqual(('wait', 'the shovel s in / waits; a has 1 message'),
                         finish({**updated(), 'links': links, 'removals': [removal('a', 'a has 1 message')]}))
        self.assertEqual('remove', finish({**updated(), 'links': links, 'removals': [removal('a')]})[0])

    def test_waits_for_links(self):
        links = {'wrong': [['shovel', '/', 's']], 'waits': []}
        self.assertEqual(('link', [['shovel', '/', 's']]), finish({**updated(), 'links': links, 'removals': [removal('a')]}))

    def test_waits_for_feature_flags(self):
        self.assertEqual('enable', finish({**updated(feature('a')), 'removals': [removal('a')]})[0])
