import itertools
import json
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql import patroni_state
from cdk8s_patterns.postgresql.member import pre_promote

FIRST = [1, 100, 'reason', 'time', 'orders-0']


def standby(received, replayed, timeline=2):
    return {'timeline': timeline, 'xlog': {'received_location': received, 'replayed_location': replayed}}


class Store(patroni_state.Store):
    def __init__(self, mode='quorum', holder='orders-1'):
        self.stored = {
            'config': {'config': json.dumps({'synchronous_mode': mode}), 'history': json.dumps([FIRST])},
            'sync': {'leader': 'orders-0', 'sync_standby': 'orders-1,orders-2', 'quorum': '1'},
            'leader': {'leader': holder},
        }
        self.versions = []

    def metadata(self, suffix):
        return {'annotations': dict(self.stored[suffix]), 'resourceVersion': 'of ' + suffix}

    def patch_config_map(self, suffix, annotations, **metadata):
        self.stored[suffix].update(annotations)
        self.versions.append(metadata['resourceVersion'])


def promote(store, *of_voter, declared=3):
    """orders-1 is at 200 on timeline 2. orders-2 gives these responses, and repeats the last."""
    responses = itertools.chain(of_voter, itertools.repeat(of_voter[-1] if of_voter else standby(200, 200)))
    status = {'localhost': lambda: standby(200, 200), 'ip-2': lambda: next(responses)}
    with tempfile.TemporaryDirectory() as data, mock.patch.object(pre_promote.time, 'sleep') as sleep, \
            mock.patch.object(pre_promote.peers, 'declared_members', lambda _: declared), \
            mock.patch.multiple(pre_promote.neighbours, store=lambda _: store, status=lambda host: status[host]()), \
            mock.patch.object(pre_promote.peers, 'see', lambda _: mock.Mock(addresses={'orders-0': 'ip-0', 'orders-2': 'ip-2'})):
        Path(data, 'pg_wal').mkdir()
        Path(data, 'pg_wal', '00000002.history').touch()
        pre_promote.record('orders-1', data)
    return sleep.call_count


class Record(unittest.TestCase):
    def test_names_the_new_primary_and_its_timeline_without_a_pause(self):
        store = Store()
        self.assertEqual(0, promote(store))
        self.assertEqual({'leader': 'orders-1', 'standbys': ['orders-0', 'orders-2'], 'quorum': 1}, store.sync())
        self.assertEqual(('orders-1', 3), patroni_state.announced(store.stored['config']))
        self.assertEqual(['of sync', 'of config'], store.versions)

    def test_can_be_repeated(self):
        once, twice = Store(), Store()
        for store in (once, twice, twice):
            promote(store)
        self.assertEqual(once.stored, twice.stored)

    def test_has_only_the_timeline_without_synchronous_replication(self):
        store = Store(mode='off')
        promote(store)
        self.assertEqual(['of config'], store.versions)

    def test_is_not_written_without_the_leader_lock(self):
        store = Store(holder='orders-2')
        self.assertRaisesRegex(pre_promote.Refusal, 'lost the leader lock', promote, store)
        self.assertEqual([], store.versions)

    def test_is_not_written_when_the_statefulset_is_scaled_to_zero(self):
        store = Store()
        self.assertRaisesRegex(pre_promote.Refusal, 'all members are stopping', promote, store, declared=0)
        self.assertEqual([], store.versions)

    def test_is_written_during_a_scale_down_and_without_a_statefulset(self):
        for declared in (1, None):
            store = Store()
            promote(store, declared=declared)
            self.assertEqual(['of sync', 'of config'], store.versions)

    def test_is_needed_for_the_hook_to_succeed(self):
        for errors, expected in (([None], True), ([OSError(), None], True), (OSError(), False), ([pre_promote.Refusal(), None], False)):
            with mock.patch.object(pre_promote, 'record', side_effect=errors), mock.patch('time.sleep'):
                self.assertEqual(expected, pre_promote.succeeds('orders-1', '/data'))

    def test_of_patroni_has_precedence(self):
        for history, name in (([], 'orders-2'), ([FIRST], 'orders-0'), ([FIRST[:3]], None)):
            self.assertEqual(name, patroni_state.last_primary({'history': json.dumps(history), patroni_state.LAST_PRIMARY: 'orders-2'}))


class RestartedVoter(unittest.TestCase):
    def test_stops_the_promotion_if_its_replay_passes_the_candidate(self):
        store = Store()
        replay = [standby(None, position) for position in (100, 150, 190, 201)]
        self.assertRaisesRegex(pre_promote.Refusal, 'orders-2 has replayed more', promote, store, *replay)
        self.assertEqual([], store.versions)

    def test_does_not_if_it_ends_at_the_candidate_or_on_an_older_timeline_or_is_down(self):
        for response in (standby(None, 200), standby(None, 300, timeline=1), None):
            store = Store()
            promote(store, response)
            self.assertEqual('orders-1', store.sync()['leader'])
