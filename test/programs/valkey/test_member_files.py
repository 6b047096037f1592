"""The files that the agent writes and reads: the configuration, the record, and the metrics."""
import contextlib
import io
import json
import unittest
from types import SimpleNamespace
from unittest import mock

from cdk8s_patterns.valkey.member import files, metrics, process, record, sentinel, server
from valkey.statuses import position

ADDRESSES = {'kv-%d' % number: '10.0.0.%d' % number for number in range(5)}
VIEW = {'epoch': 7, 'primary': 'kv-1'}


class WithFiles(unittest.TestCase):
    def setUp(self):
        self.files = {}
        patch = mock.patch.multiple(files, read=self.files.get, write=self.files.__setitem__, remove=mock.DEFAULT,
                                    exists=self.files.__contains__)
        patch.start()
        self.addCleanup(patch.stop)
        self.desired = desired = SimpleNamespace(
            name='kv-0', namespace='shop', declared=5, addresses=dict(ADDRESSES),
            names=lambda: sorted(ADDRESSES)[:desired.declared],
            name_of={address: name for name, address in ADDRESSES.items()}.get,
            config={'name': 'kv', 'failoverAfterMs': 4000, 'maxLagSeconds': 3, 'persistent': True,
                    'parameters': {'hz': 'x', 'timeout': '9'}, 'startupParameters': {}})


class Configuration(WithFiles):
    def test_keeps_a_value_in_one_word_of_one_line(self):
        for value, word in [('a.b', 'a.b'), ('', '""'), ('a b', '"a b"'), ('"\\\né', r'"\x22\x5c\x0a\xc3\xa9"')]:
            self.assertEqual(word, process.quote(value))

    def test_leaves_out_a_value_that_a_member_has_rejected(self):
        rejected = [{}, {'hz': ['x', 'ERR'], 'timeout': ['an earlier value', 'ERR']}]
        lines = server.Server(self.desired, '').lines(None, {}, rejected)
        self.assertEqual([('timeout', '9')], [line for line in lines if line[0] in ('hz', 'timeout')])

    def test_requires_a_majority_for_writes(self):
        fences = [server.Server(self.desired, '').settings('', count)['min-replicas-to-write'] for count in (1, 3, 5)]
        self.assertEqual([0, 1, 2], fences)


class SentinelsFile(WithFiles):
    def started(self, down=(), promoted=None):
        one = sentinel.Sentinel(self.desired, '', lambda: self.desired.names())
        one.start(one.lines(VIEW, 9, 'secret'), '', tls=False)
        self.files[one.path + '.conf'] = self.files[one.path + '.next']
        others = [['ip', address, 'flags', 's_down' if name in down else '',
                   'role-reported', 'master' if name == promoted else 'slave'] for name, address in ADDRESSES.items()]
        one.call = lambda _, kind, group: ['flags', 'master'] if kind == 'PRIMARY' else others
        return one

    def test_has_the_view_the_vote_and_all_members(self):
        self.assertEqual(('10.0.0.1', 7, 9, '10.0.0.0', set(ADDRESSES.values())), self.started().state())

    def test_is_replaced_when_removed_members_have_stopped(self):
        stopping, stopped = self.started(down=['kv-4']), self.started(down=['kv-3', 'kv-4'])
        self.assertIsNone(stopped.outdated(VIEW))
        self.desired.declared = 3
        self.assertIsNone(stopping.outdated(VIEW))
        self.assertIn('forget', stopped.outdated(VIEW))

    def test_is_replaced_only_if_it_has_lost_a_promoted_replica_together_with_its_quorum(self):
        for down, has_quorum, is_replaced in [(['kv-2'], False, True), (['kv-2'], True, False), ([], False, False)]:
            one = self.started(down, promoted='kv-2')
            one.has_quorum = mock.Mock(return_value=has_quorum)
            self.assertEqual(is_replaced, one.outdated(VIEW) is not None)

    def test_is_replaced_for_a_new_epoch_or_address(self):
        one = self.started()
        self.assertIsNone(one.outdated({**VIEW, 'epoch': 6}))
        self.assertIn('epoch 8', one.outdated({**VIEW, 'epoch': 8}))
        self.desired.addresses['kv-0'] = '10.0.1.0'
        self.assertIn('new address', one.outdated(VIEW))


class Record(WithFiles):
    def test_has_a_position_only_for_the_data_that_it_describes(self):
        own = json.dumps({'name': 'kv-0', 'position': position()})
        for case, content, has_data, expected in [
            ('its own', own, True, position()),
            ('the data was deleted', own, False, None),
            ('of another member', own.replace('kv-0', 'old-0'), True, record.UNKNOWN),
            ('damaged', '\0\0', True, record.UNKNOWN),
        ]:
            self.files.clear()
            self.files.update({record.PATH: content, **({files.MANIFEST: ''} if has_data else {})})
            self.assertEqual(expected, record.Record('kv-0', 'kv', True).content['position'], case)

    def test_reports_no_position_that_a_full_volume_has_not_stored(self):
        one = record.Record('kv-0', 'kv', True)
        one.update(position=position())
        with mock.patch.object(files, 'write', side_effect=OSError), contextlib.redirect_stdout(io.StringIO()):
            one.update(position=position(beat=101), view=VIEW)
        self.assertEqual((position(), VIEW), (one.content['position'], one.content['view']))


class Metrics(unittest.TestCase):
    def samples(self, *arguments):
        return dict(line.rsplit(' ', 1) for line in metrics.text(*arguments).splitlines() if line[0] != '#')

    def test_are_zero_for_processes_that_do_not_respond(self):
        self.assertEqual({'0'}, set(self.samples({}, {}, False).values()))

    def test_describe_the_worst_replica_and_ignore_a_backup(self):
        samples = self.samples({
            'role': 'master', 'master_repl_offset': '100', 'aof_last_write_status': 'err', 'db3': 'keys=2,expires=1',
            'aof_last_bgrewrite_status': 'ok', 'min_slaves_good_slaves': '0', 'errorstat_OOM': 'count=4',
            'slave0': 'port=6379,state=online,offset=60,lag=5', 'slave1': 'port=0,state=online,offset=0,lag=9',
        }, {}, True)
        expected = {'connected_replicas': 1, 'replica_lag_bytes': 40, 'replica_lag_seconds': 5, 'writable': 0,
                    'aof_write_ok': 0, 'keys{db="3"}': 2, 'errors_total{error="OOM"}': 4}
        self.assertEqual(expected, {name: int(samples['valkey_' + name]) for name in expected})
