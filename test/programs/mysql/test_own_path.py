import os
import time
from pathlib import Path
from unittest import mock

from backups.sites import only_cluster
from backups.strict_store import Refused
from cdk8s_patterns.backup.store import object_store
from cdk8s_patterns.mysql.backup import backup_restore, own_path
from cdk8s_patterns.mysql.controller import decision, engine
from cdk8s_patterns.mysql.member import actor, bootstrap_gate, maintenance, restore_request
from mysql.stored_history import HistoryTest, upto
from mysql.test_healing import EMPTY, GROUP, PRIMARY

OTHER = '11111111-1111-1111-1111-111111111111'


class OwnPathTest(HistoryTest):
    def setUp(self):
        super().setUp()
        self.config = {'name': 'shop', 'backup': {'location': self.repository.store.config}}
        self.marker = mock.Mock(data={'name': OTHER}, is_copy=False)
        self.enter(mock.patch.object(own_path, 'read_config', lambda: self.config))
        self.enter(mock.patch.multiple(bootstrap_gate, CONFIG=Path(self.folder), RETRY_SECONDS=0))
        self.enter(only_cluster())
        self.gate = bootstrap_gate.BootstrapGate(self.marker)

    def unavailable(self):
        return mock.patch.object(self.server, 'respond', side_effect=Refused(503, 'SlowDown'))


class EmptyMembers(OwnPathTest):
    def test_wait_for_the_store_and_for_the_prop(self):
        self.assertIs(False, self.gate.restores())
        with self.unavailable():
            self.assertEqual((None, True), (self.gate.restores(), 'SlowDown' in self.gate.reason()))
        self.archive(1, 2)
        self.assertEqual((None, True), (self.gate.restores(), 'no full backup' in self.gate.reason()))
        self.back_up(2)
        self.assertEqual((None, True), (self.gate.restores(), 'backup.autoRecover: true' in self.gate.reason()))
        self.config['backup']['autoRecover'] = True
        self.using('other')
        self.assertEqual((None, True), (self.gate.restores(), 'another passphrase' in self.gate.reason()))
        self.using('secret')
        self.assertEqual((True, None, GROUP), (self.gate.restores(), self.gate.reason(), self.repository.store.owner()))

    def test_report_their_reason_until_they_are_in_a_group(self):
        # a server outside of a group lists itself
        for status, reasons in (({**EMPTY, 'group': {'shop-0': 'OFFLINE'}}, ['BootstrapWaiting']), (PRIMARY, [])):
            with mock.patch.object(maintenance.reports, 'publish') as publish:
                maintenance.Maintenance('shop-0', 'shop', mock.Mock(return_value=status), lambda: 'a reason').report()
            self.assertEqual(reasons, list(publish.call_args.args[2]))

    def test_do_not_start_empty_while_their_configuration_lags_behind_the_pod(self):
        with mock.patch.dict(os.environ, RESTORE='true'):
            self.assertIsNone(self.gate.restores())


class Restore(OwnPathTest):
    def setUp(self):
        super().setUp()
        self.write_history()
        self.data = self.scratch()
        self.status = mock.Mock()
        self.enter(mock.patch.multiple(
            backup_restore, RESTORING=self.scratch() / 'new', REPLACED=self.scratch() / 'old', Marker=lambda *_: self.marker,
            read_config=lambda: self.config, backup_status=self.status, kube_api=mock.DEFAULT, signal=mock.DEFAULT,
            signals=mock.DEFAULT, MIN_PAUSE_SECONDS=60,
            settings=mock.Mock(options=lambda _: {'lower_case_table_names': '0', 'innodb_page_size': '16K'})))
        self.enter(mock.patch.multiple(restore_request, REQUEST=self.scratch() / 'request', FAILURE=self.scratch() / 'failure'))

    def source(self, path):
        return {'location': {**self.repository.store.config, 'path': path}, 'targetType': 'latest'}

    def test_from_the_own_path_stops_its_previous_owner_and_ignores_restore_from(self):
        self.config['backup']['autoRecover'], self.config['restoreFrom'] = True, self.source('unused')
        backup_restore.restore(self.data)
        self.assertEqual((upto(10), OTHER), ((self.data / 'executed').read_text(), self.repository.store.owner()))
        self.assertIn('restoreFrom wasn\'t used', self.status.record.call_args.kwargs['summary'])
        self.assertEqual([mock.call({'restore-from': '{"path": "unused"}'}), mock.call({'unprovisioned': 'true'})],
                         self.marker.change.call_args_list)
        self.assertRaises(object_store.PathInUse, self.archive, 11, 12)

    def test_fails_if_the_own_path_grows_meanwhile(self):
        self.config['backup']['autoRecover'] = True
        with mock.patch.object(backup_restore.Repository, 'ends', return_value=('', upto(11))):
            self.assertRaisesRegex(OSError, 'has grown', backup_restore.attempt, self.config)

    def test_is_retried_as_soon_as_restore_from_is_corrected(self):
        self.config, reported = {'name': 'shop', 'restoreFrom': self.source('order')}, []

        def correct(_seconds):
            reported.append(restore_request.FAILURE.read_text())
            self.config['restoreFrom'] = self.source('orders')
        with mock.patch.object(backup_restore.time, 'sleep', correct), \
                mock.patch.object(backup_restore, 'VERSION', mock.Mock(resolve=lambda: len(reported))):
            backup_restore.restore(self.data)
        self.assertEqual(['the path backups/order has no backup: use the backup.path of the source. Beside it are orders'], reported)
        self.assertEqual((upto(10), False, GROUP),
                         ((self.data / 'executed').read_text(), restore_request.FAILURE.exists(), self.repository.store.owner()))

    def test_is_reported_if_restore_from_changes_afterwards(self):
        seen = {'leader': 'shop-0', 'marker': {'restore-from': '{"path": "orders"}'}}
        self.assertEqual([[], ['RestoreSourceChanged']], [
            [problem.reason for problem in decision.changed_restore_source({'restoreFrom': self.source(path)}, seen)]
            for path in ('orders', 'other')])


class RestoredMembers(OwnPathTest):
    def test_are_not_ready_until_the_controller_has_set_the_passwords(self):
        member = actor.Actor('shop-1', 'shop')
        member.gate, member.last_status = self.gate, (PRIMARY, time.monotonic())
        self.marker.data['unprovisioned'] = 'true'
        self.assertFalse(member.readiness()[0])
        self.marker.read.side_effect = self.marker.data.clear
        self.gate.follow_provisioning()
        self.assertTrue(member.readiness()[0])

    def test_are_released_only_by_a_successful_provisioning(self):
        controller = engine.Engine('shop')
        controller.is_restored, controller.leader = True, 'shop-0'
        with mock.patch.multiple(engine, Marker=lambda *_: self.marker, hosts=lambda *_: {'shop-0': ''}, provisionable=mock.DEFAULT), \
                mock.patch.object(engine.provisioning, 'provision', side_effect=[OSError(), None]):
            self.assertRaises(OSError, controller.provision, {'name': 'shop', 'databases': []})
            self.marker.change.assert_not_called()
            controller.provision({'name': 'shop', 'databases': []})
        self.marker.change.assert_called_once_with({'unprovisioned': None})


class OldVolumes(OwnPathTest):
    def test_do_not_serve_an_older_state_than_the_path(self):
        self.write_history()
        mine = {'name': GROUP}
        for marker, executed, owner, starts in [
            (None, upto(10), GROUP, True),
            (None, upto(11), GROUP, True),
            (None, upto(9), GROUP, False),
            (None, OTHER + ':1-99', GROUP, False),
            (mine, upto(10), GROUP, True),
            (mine, upto(9), GROUP, False),
            (mine, upto(9), 'a successor', False),
            ({**mine, 'accept-loss-of': 'shop-1'}, upto(9), GROUP, True),
            ({**mine, 'history': 'after a loss'}, upto(9), GROUP, True),
            ({**mine, 'history': 'after a loss'}, upto(9), 'after a loss', False),
            # a running cluster that was given the path of another only fails its backups
            ({'name': OTHER}, OTHER + ':1-99', GROUP, True),
        ]:
            with self.subTest(marker=marker, executed=executed, owner=owner):
                self.marker.data = marker
                self.repository.store.take_over(owner)
                self.assertEqual(starts, self.gate.may_restart(executed))

    def test_wait_for_an_unavailable_store_only_without_their_marker(self):
        for self.marker.data, starts in ((None, False), ({'name': GROUP}, True)):
            with self.unavailable():
                self.assertEqual(starts, self.gate.may_restart(upto(1)))
