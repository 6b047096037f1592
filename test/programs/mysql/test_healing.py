import itertools
import unittest

from cdk8s_patterns.mysql import gtids, healing

GROUP, OTHER = 'aaaaaaaa-0000-4000-8000-000000000001', 'bbbbbbbb-0000-4000-8000-000000000002'
NAMES = ['shop-0', 'shop-1', 'shop-2']
MARK = {'founder': 'u0', 'name': GROUP, 'members': 'shop-0 shop-1 shop-2'}
YOUNG = {'founder': 'u0', 'name': GROUP, 'members': 'shop-0'}


def answer(state='OFFLINE', upto=0, **changes):
    """A member outside the group with `upto` transactions."""
    executed = '%s:1-%d' % (GROUP, upto) if upto else ''
    return {'uuid': 'u?', 'state': state, 'role': '', 'majority': False, 'group': {}, 'view': '', 'name': GROUP if upto else '',
            'executed': executed, 'received': '', 'purged': '', 'partial_clone': False, 'primary': None, 'read_only': True,
            'transaction_limit': 0, 'cache_size': 4096, 'bootstrap_settings': {'lowerCaseTableNames': False}, **changes}


def online(upto=9, sees=(0, 1, 2), role='SECONDARY', **changes):
    group = {'shop-%d' % i: 'ONLINE' for i in sees}
    return answer('ONLINE', upto, **{'role': role, 'majority': True, 'group': group, 'view': '17:3', 'name': GROUP,
                               'read_only': role != 'PRIMARY', 'expel_timeout': 5 if len(sees) == 1 else 0, **changes})


PRIMARY = online(role='PRIMARY')
NO_QUORUM = online(majority=False, role='PRIMARY')
# the second or the third member has lost both others
LEFT, LEFT_LAST = ({**NO_QUORUM, 'group': {name: 'ONLINE' if name == me else 'UNREACHABLE' for name in NAMES}} for me in NAMES[1:])
OUT, EMPTY, ERROR = answer(upto=9), answer(), answer('ERROR', 9)
RECOVERING = answer('RECOVERING', 5, majority=True, group={'shop-0': 'ONLINE', 'shop-1': 'RECOVERING'}, view='17:4')
WITHOUT_ME = online(sees=(0, 2), role='PRIMARY')
HALF = answer(upto=9, partial_clone=True)
# the first member stopped with all others and recorded its transactions
RECORDED, RECORDED_AHEAD = dict(MARK, **{'ended-shop-0': GROUP + ':1-9'}), dict(MARK, **{'ended-shop-0': GROUP + ':1-12'})

# The status of the members, the bootstrap marker, and the step of the second member. Each member has the UUID of its ordinal.
SITUATIONS = {
    # there is a group
    'member of the group': ([PRIMARY, online(), online()], MARK, 'none'),
    'primary': ([online(), PRIMARY, online()], MARK, 'none'),
    'primary, the others do not respond but are still members': ([None, PRIMARY, None], MARK, 'none'),
    'recovering': ([PRIMARY, RECOVERING, online()], MARK, 'none'),
    'recovering, the others do not respond': ([None, RECOVERING, None], MARK, 'none'),
    'its server is not running': ([PRIMARY, None, online()], MARK, 'wait'),
    'restarted': ([WITHOUT_ME, OUT, online(sees=(0, 2))], MARK, 'join'),
    'restarted, the third does not respond': ([online(sees=(0, 2), role='PRIMARY'), OUT, None], MARK, 'join'),
    'restarted before the group noticed': ([PRIMARY, OUT, online()], MARK, 'wait'),
    'restarted before one member noticed': ([WITHOUT_ME, OUT, online()], MARK, 'wait'),
    'expelled': ([WITHOUT_ME, ERROR, online(sees=(0, 2))], MARK, 'join'),
    'empty': ([WITHOUT_ME, EMPTY, online(sees=(0, 2))], MARK, 'join'),
    'empty, the marker is missing': ([WITHOUT_ME, EMPTY, online(sees=(0, 2))], None, 'join'),
    'empty, the first member has just bootstrapped the group': ([online(0, sees=(0,), role='PRIMARY'), EMPTY, EMPTY], YOUNG, 'join'),
    'the only remaining member still has connections to the old ones': ([online(sees=(0,), role='PRIMARY', expel_timeout=0), OUT, OUT], MARK, 'wait'),
    'the only remaining member has dropped old connections': ([online(sees=(0,), role='PRIMARY'), OUT, OUT], MARK, 'join'),
    'incomplete clone': ([WITHOUT_ME, HALF, online(sees=(0, 2))], MARK, 'join'),
    'incomplete clone of another group': ([WITHOUT_ME, answer(upto=3, partial_clone=True, name=OTHER), online(sees=(0, 2))], MARK, 'join'),
    'behind the group': ([WITHOUT_ME, answer(upto=2), online(sees=(0, 2))], MARK, 'join'),
    'has transactions that only one other member has': ([WITHOUT_ME, answer(upto=12), online(12, sees=(0, 2))], MARK, 'join'),
    'received more than the group has': ([WITHOUT_ME, answer(upto=9, received=GROUP + ':1-12'), online(sees=(0, 2))], MARK, 'join'),
    'has its own transactions': ([WITHOUT_ME, answer(upto=9, executed=GROUP + ':1-9, u1:1'), online(sees=(0, 2))], MARK, 'alarm'),
    'ahead of the group': ([WITHOUT_ME, answer(upto=10), online(sees=(0, 2))], MARK, 'alarm'),
    'data of another group': ([WITHOUT_ME, answer(upto=9, name=OTHER), online(sees=(0, 2))], MARK, 'alarm'),
    'data of an unknown group': ([WITHOUT_ME, answer(upto=9, name=''), online(sees=(0, 2))], MARK, 'join'),
    'two groups with different names': ([WITHOUT_ME, OUT, online(sees=(2,), name=OTHER)], MARK, 'alarm'),
    'two groups with different bootstraps': ([WITHOUT_ME, OUT, online(sees=(2,), view='18:1')], MARK, 'alarm'),
    'the members report different views': ([WITHOUT_ME, OUT, online(sees=(0, 2), view='17:4')], MARK, 'join'),
    'no quorum, the others have it': ([WITHOUT_ME, NO_QUORUM, online(sees=(0, 2))], MARK, 'wait'),
    'no longer declared': ([PRIMARY], MARK, 'wait'),
    # there is no group, some members don't respond
    'no quorum, no other member responds': ([None, NO_QUORUM, None], MARK, 'wait'),
    'all stopped, one does not respond': ([None, OUT, OUT], MARK, 'wait'),
    'all stopped, no other member responds': ([None, OUT, None], MARK, 'wait'),
    'empty, no other member responds': ([None, EMPTY, None], None, 'wait'),
    'all empty, one does not respond': ([EMPTY, EMPTY, None], None, 'wait'),
    # there is no group, and the member that doesn't respond recorded its transactions
    'one stopped with all others and had the same transactions': ([None, OUT, OUT], RECORDED, 'restart'),
    'one stopped with fewer transactions': ([None, answer(upto=10), OUT], RECORDED, 'restart'),
    'one stopped with fewer transactions, another member has more': ([None, OUT, answer(upto=10)], RECORDED, 'wait'),
    'one stopped with more transactions': ([None, OUT, OUT], RECORDED_AHEAD, 'wait'),
    'one stopped with transactions that this member received': ([None, answer(upto=9, received=GROUP + ':10-12'), OUT], RECORDED_AHEAD, 'restart'),
    'one stopped, this member was expelled': ([None, ERROR, OUT], RECORDED, 'kill'),
    'one stopped, the third does not respond': ([None, OUT, None], RECORDED, 'wait'),
    'two stopped, one member is no majority': ([None, OUT, None], dict(RECORDED, **{'ended-shop-2': GROUP + ':1-9'}), 'wait'),
    'the member that does not respond has no record': ([OUT, OUT, None], RECORDED, 'wait'),
    'one stopped, this member is empty': ([None, EMPTY, OUT], RECORDED, 'alarm'),
    'one stopped, this member has its own transactions': ([None, answer(upto=8, executed=GROUP + ':1-8, u1:1'), OUT], RECORDED, 'alarm'),
    'one stopped, another member is recovering': ([None, OUT, RECOVERING], RECORDED, 'wait'),
    'one stopped, there is a group': ([None, OUT, online(sees=(2,), role='PRIMARY')], RECORDED, 'join'),
    'a stopped member is running again': ([OUT, OUT, OUT], RECORDED, 'wait'),
    'a stopped member is running again, this one claimed the restart': ([OUT, OUT, OUT], dict(RECORDED, restarts='shop-1'), 'restart'),
    'the first member is ahead with data that was given up': (
        [answer(upto=12), OUT, OUT], {**MARK, 'members': 'shop-1 shop-2', 'given-up': 'shop-0'}, 'restart'),
    'another member claimed the restart': ([answer(upto=8), OUT, OUT], dict(MARK, restarts='shop-2'), 'wait'),
    'another member claimed the restart and lacks transactions': ([answer(upto=8), OUT, OUT], dict(MARK, restarts='shop-0'), 'restart'),
    'another member claimed the restart and does not respond': ([None, OUT, OUT], dict(RECORDED, restarts='shop-0'), 'restart'),
    # there is no group, all members respond, and some are still in another state
    'the only remaining member of its group': ([OUT, LEFT, answer(upto=8)], MARK, 'kill'),
    'the only remaining member, another one has more transactions': ([answer(upto=10), LEFT, ERROR], MARK, 'kill'),
    'the only remaining member, another one lost its data': ([OUT, LEFT, EMPTY], MARK, 'kill'),
    'the only remaining member, another one does not respond': ([OUT, LEFT, None], MARK, 'wait'),
    'the only remaining member, another one stopped with a record': ([None, LEFT, OUT], RECORDED, 'wait'),
    'the only remaining member, another one is joining': ([OUT, LEFT, RECOVERING], MARK, 'wait'),
    'two members each without a quorum: they may reconnect': ([OUT, LEFT, LEFT_LAST], MARK, 'wait'),
    'another member has no quorum': ([NO_QUORUM, OUT, OUT], MARK, 'wait'),
    'another member is recovering': ([RECOVERING, OUT, OUT], MARK, 'wait'),
    # there is no group, all members are outside
    'most up to date': ([answer(upto=8), OUT, answer(upto=7)], MARK, 'restart'),
    'most up to date and expelled: leaving the group may take long': ([answer(upto=8), ERROR, answer('ERROR', 7)], MARK, 'kill'),
    'received what another member has executed': ([OUT, answer(upto=7, received=GROUP + ':8-10'), answer(upto=8)], MARK, 'restart'),
    'another member received more': ([answer(upto=7, received=GROUP + ':8-10'), OUT, OUT], MARK, 'wait'),
    'another member has more': ([OUT, answer(upto=8), OUT], MARK, 'wait'),
    'all have the same, another ordinal is lower': ([OUT, OUT, OUT], MARK, 'wait'),
    'the same as the last, more than the first': ([answer(upto=8), OUT, OUT], MARK, 'restart'),
    'the marker is missing, all have data': ([answer(upto=8), OUT, OUT], None, 'restart'),
    'no member has everything': ([answer(upto=9, executed=GROUP + ':1-9, u0:1'), answer(upto=9, executed=GROUP + ':1-9, u1:1'), OUT], MARK, 'alarm'),
    'data of two groups': ([OUT, OUT, answer(upto=9, name=OTHER)], MARK, 'alarm'),
    'data of another group than the marker': ([answer(upto=8), OUT, OUT], dict(MARK, name=OTHER), 'alarm'),
    'one member has data of an unknown group': ([answer(upto=8, name=''), OUT, OUT], MARK, 'restart'),
    # there is no group, and some members are empty
    'another member lost its data': ([EMPTY, OUT, OUT], MARK, 'alarm'),
    'this member lost its data': ([OUT, EMPTY, OUT], MARK, 'alarm'),
    'another member has an incomplete clone': ([HALF, OUT, OUT], MARK, 'alarm'),
    'another member is empty, the marker is missing': ([EMPTY, OUT, OUT], None, 'alarm'),
    'another member is empty, its loss was accepted': ([EMPTY, OUT, OUT], dict(MARK, **{'accept-loss-of': 'shop-0'}), 'restart'),
    'two members are empty, the loss of one was accepted': ([EMPTY, OUT, EMPTY], dict(MARK, **{'accept-loss-of': 'shop-0'}), 'alarm'),
    'two members are empty, the loss of both was accepted': ([EMPTY, OUT, EMPTY], dict(MARK, **{'accept-loss-of': 'shop-0 shop-2'}), 'restart'),
    'the empty member is not the one whose loss was accepted': ([OUT, OUT, EMPTY], dict(MARK, **{'accept-loss-of': 'shop-0'}), 'alarm'),
    'the empty member was never in the group': ([EMPTY, OUT, OUT], dict(MARK, members='shop-1 shop-2'), 'restart'),
    'this member was the only one of the group': ([EMPTY, OUT, EMPTY], dict(MARK, founder='u1', members='shop-1'), 'restart'),
    'a member with data is no longer declared': ([answer(upto=8), OUT, OUT], dict(MARK, members='shop-1 shop-3'), 'alarm'),
    'a member with data is no longer declared, its loss was accepted':
        ([answer(upto=8), OUT, OUT], dict(MARK, **{'members': 'shop-1 shop-3', 'accept-loss-of': 'shop-3'}), 'restart'),
    # all members are empty
    'all empty for the first time, another ordinal is lower': ([EMPTY, EMPTY, EMPTY], None, 'wait'),
    'interrupted bootstrap of this member': ([EMPTY, EMPTY, EMPTY], dict(YOUNG, founder='u1'), 'bootstrap'),
    'interrupted bootstrap of another member': ([EMPTY, EMPTY, EMPTY], YOUNG, 'wait'),
    'all lost their data': ([EMPTY, EMPTY, EMPTY], dict(MARK, founder='gone'), 'alarm'),
    'all empty, one has an incomplete clone': ([EMPTY, EMPTY, HALF], MARK, 'alarm'),
}


def members(answers):
    names = ['shop-%d' % i for i in range(len(answers))]
    return {name: one and dict(one, uuid='u%d' % i) for i, (name, one) in enumerate(zip(names, answers))}


class DecideStep(unittest.TestCase):
    def test_returns_the_step_of_a_member(self):
        self.assertGreaterEqual(len(SITUATIONS), 40)
        for title, (answers, mark, step) in SITUATIONS.items():
            with self.subTest(title):
                decided = healing.decide('shop-1', members(answers), mark, {})
                self.assertEqual(step, decided.what, decided.why)

    def test_reports_a_reason_for_every_step_except_none(self):
        for title, (answers, mark, step) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual(step == 'none', healing.decide('shop-1', members(answers), mark, {}).why == '')

    def test_lowest_ordinal_bootstraps_the_group(self):
        view = {'shop-%d' % i: EMPTY for i in range(11)}
        self.assertEqual(['shop-0'], [me for me in view if healing.decide(me, view, None, {}).what == 'bootstrap'])

    def test_single_member_bootstraps_and_restarts_the_group(self):
        self.assertEqual('bootstrap', healing.decide('shop-0', members([EMPTY]), None, {}).what)
        self.assertEqual('restart', healing.decide('shop-0', members([OUT]), dict(MARK, members='shop-0'), {}).what)

    def test_single_member_does_not_restart_a_group_of_three(self):
        self.assertEqual('alarm', healing.decide('shop-0', members([OUT]), MARK, {}).what)

    def test_reports_removed_members_that_had_data(self):
        why = healing.decide('shop-0', members([OUT]), MARK, {'shop-1': None}).why
        self.assertIn('shop-1 had data and isn\'t declared any more, and shop-2 had data and isn\'t declared any more', why)
        self.assertIn('Declare as many members as before, or, to continue without it, put accept-loss-of: "shop-1 shop-2"', why)

    def test_joins_a_group_whose_primary_is_a_removed_member(self):
        beyond = {'shop-1': online(sees=(1, 2)), 'shop-2': online(sees=(1, 2), role='PRIMARY')}
        self.assertEqual(('join', 'shop-1'), healing.decide('shop-0', members([OUT]), MARK, beyond))

    def test_waits_for_removed_members_without_a_quorum(self):
        self.assertEqual('wait', healing.decide('shop-0', members([OUT]), dict(MARK, members='shop-0'), {'shop-1': NO_QUORUM, 'shop-2': None}).what)

    def test_restarts_if_members_that_never_joined_are_empty(self):
        """Scaled from three to five members, and all stopped before the new ones had joined."""
        view = members([OUT, OUT, OUT, EMPTY, EMPTY])
        self.assertEqual('restart', healing.decide('shop-0', view, MARK, {}).what)
        self.assertEqual('wait', healing.decide('shop-4', view, MARK, {}).what)

    def test_does_not_stop_its_server_if_removed_members_may_still_be_the_primary(self):
        view = {'shop-0': OUT, 'shop-1': LEFT, 'shop-2': OUT}
        self.assertEqual('wait', healing.decide('shop-1', view, MARK, {'shop-3': online(sees=(3, 4, 5))}).what)
        self.assertEqual('kill', healing.decide('shop-1', view, MARK, {'shop-3': None}).what)

    def test_stops_all_remaining_servers_that_have_no_majority(self):
        view = members([OUT, LEFT, OUT, LEFT, OUT])
        self.assertEqual(['kill', 'kill'], [healing.decide(name, view, MARK, {}).what for name in ('shop-1', 'shop-3')])

    def test_joins_through_a_member_of_the_group(self):
        self.assertEqual('shop-2', healing.decide('shop-0', members([OUT, None, online(sees=(1, 2))]), MARK, {}).why)


KINDS = [None, EMPTY, answer(upto=3), OUT, answer(upto=3, received=GROUP + ':4-9'), answer(upto=9, executed=GROUP + ':1-9, own:1'), HALF, ERROR,
         answer(upto=9, name=OTHER), NO_QUORUM, LEFT, LEFT_LAST, RECOVERING, PRIMARY, WITHOUT_ME]
MARKS = [None, MARK, YOUNG, dict(MARK, name=OTHER), dict(MARK, founder='gone'), dict(MARK, members='shop-0 shop-1 shop-2 shop-3'),
         dict(MARK, **{'accept-loss-of': 'shop-0'}), dict(MARK, **{'accept-loss-of': 'shop-0 shop-2'}), RECORDED, RECORDED_AHEAD,
         dict(RECORDED, **{'ended-shop-1': GROUP + ':1-9', 'restarts': 'shop-2'})]


class AllSituations(unittest.TestCase):
    def combinations(self):
        """The steps of three members for all combinations of their status and the marker."""
        for answers, mark in itertools.product(itertools.product(KINDS, repeat=3), MARKS):
            view = members(answers)
            yield view, mark, {me: healing.decide(me, view, mark, {}).what for me in view}

    def test_keep_the_invariants(self):
        count = 0
        for view, mark, steps in self.combinations():
            count += 1
            alone = [name for name, step in steps.items() if step in ('bootstrap', 'restart')]
            if alone:
                self.check_restart(view, mark, alone)
            for name in (name for name, step in steps.items() if step == 'kill'):
                self.check_stop(view, name)
            for name in (name for name, step in steps.items() if step == 'join'):
                self.check_join(view, name)
        self.assertEqual(len(KINDS) ** 3 * len(MARKS), count)

    def check_restart(self, view, mark, alone):
        """Only one member restarts. A majority responds, and all others recorded their transactions. No member is in a group, and no member has
        transactions that this one lacks, except members whose loss was accepted by name."""
        situation = (view, mark, alone)
        self.assertEqual(1, len(alone), situation)
        there = [one for one in view.values() if one]
        self.assertGreater(len(there) * 2, len(view), situation)
        self.assertTrue(all(one['state'] in healing.OUTSIDE for one in there), situation)
        whole = {name: healing.transactions(one) if one else mark['ended-' + name] for name, one in view.items()}
        self.assertTrue(all(gtids.contains(whole[alone[0]], other) for other in whole.values()), situation)
        if any(whole.values()):
            held = set(view) if mark is None else set(mark['members'].split())
            given_up = (mark or {}).get('accept-loss-of', '').split()
            self.assertTrue(all(name in given_up or whole.get(name) for name in held), situation)
        else:
            self.assertTrue(mark is None or mark['founder'] == view[alone[0]]['uuid'], situation)

    def check_stop(self, view, name):
        """There is no group, and there can't be one before the member has left."""
        there = [one for one in view.values() if one]
        self.assertFalse(any(healing.is_online(one) for one in there), view)
        self.assertIn(view[name]['state'], ('ONLINE', 'ERROR'), view)
        self.assertGreater(sum(one['state'] in healing.OUTSIDE for one in there) * 2, len(view), view)

    def check_join(self, view, name):
        """There is a group that doesn't list the member, and the group has all transactions of the member."""
        working = [one for one in view.values() if one and healing.is_online(one)]
        self.assertTrue(working, view)
        self.assertFalse(any(name in one['group'] for one in working), view)
        if not healing.empty(view[name]):
            self.assertTrue(gtids.contains(','.join(one['executed'] for one in working), view[name]['executed']), view)


class NeedsClone(unittest.TestCase):
    def test_is_false_if_the_group_has_no_data_yet(self):
        self.assertFalse(healing.needs_clone(EMPTY, {'shop-0': online(0, sees=(0,), role='PRIMARY'), 'shop-1': EMPTY}))
        self.assertTrue(healing.needs_clone(HALF, {'shop-0': online(0, sees=(0,), role='PRIMARY'), 'shop-1': HALF}))

    def test_prefers_a_secondary_as_donor(self):
        self.assertEqual('shop-1', healing.donor({'shop-0': PRIMARY, 'shop-1': online(), 'shop-2': EMPTY}))
        self.assertEqual('shop-0', healing.donor({'shop-0': PRIMARY, 'shop-1': EMPTY, 'shop-2': None}))

    def test_is_true_if_the_logs_are_incomplete(self):
        for title, mine, purged, copies in [
            ('empty', EMPTY, '', True),
            ('incomplete clone', HALF, '', True),
            ('behind, the logs are available', answer(upto=5), GROUP + ':1-3', False),
            ('has exactly the purged transactions', answer(upto=5), GROUP + ':1-5', False),
            ('lacks purged transactions', answer(upto=5), GROUP + ':1-6', True),
        ]:
            with self.subTest(title):
                self.assertEqual(copies, healing.needs_clone(mine, {'shop-0': dict(PRIMARY, purged=purged), 'shop-1': mine}))
