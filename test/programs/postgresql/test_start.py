import contextlib
import io
import os
import sys
import tempfile
import time
import unittest
import urllib.error
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.member import start, state_restore

THIS_CLUSTER, OTHER_CLUSTER = '7', '8'
# the content of the volume (the data directory, Patroni's file in it, the marker of an incomplete initialization), the system identifier of the
# data directory, the bootstrapped one; whether the data directory is kept, and whether the initialization counts as incomplete from now on
SITUATIONS = {
    'an empty volume': ((), None, None, (False, True)),
    'a member': (('folder', 'note'), THIS_CLUSTER, THIS_CLUSTER, (True, False)),
    'a member that was initialized here': (('folder', 'note', 'begun'), THIS_CLUSTER, THIS_CLUSTER, (True, False)),
    'a member without a bootstrap marker': (('folder', 'note', 'begun'), THIS_CLUSTER, None, (True, False)),
    'data from elsewhere: a restored volume': (('folder',), THIS_CLUSTER, None, (True, False)),
    'data of another cluster': (('folder',), THIS_CLUSTER, OTHER_CLUSTER, (True, False)),
    'an interrupted bootstrap': (('folder', 'begun'), THIS_CLUSTER, None, (False, True)),
    'a bootstrap that was interrupted before there was a database': (('folder', 'begun'), None, None, (False, True)),
    'an interrupted bootstrap while another member bootstrapped': (('folder', 'begun'), THIS_CLUSTER, OTHER_CLUSTER, (False, True)),
    'a bootstrap that has just finished': (('folder', 'begun'), THIS_CLUSTER, THIS_CLUSTER, (True, True)),
    'an interrupted initialization of a replica': (('folder', 'begun'), None, THIS_CLUSTER, (False, True)),
    'initialization began, no data directory': (('begun',), None, None, (False, True)),
}


class PrepareDataDirectory(unittest.TestCase):
    def prepare(self, there, system, bootstrapped):
        with tempfile.TemporaryDirectory() as volume, contextlib.redirect_stdout(io.StringIO()), \
                mock.patch.object(start, 'system_identifier', return_value=system), \
                mock.patch.object(start, 'bootstrapped_system', return_value=bootstrapped):
            folder = os.path.join(volume, 'pgdata')
            if 'folder' in there:
                os.mkdir(folder)
                os.chmod(folder, 0o770)
                open(os.path.join(folder, 'PG_VERSION'), 'w').close()
            for part, path in (('note', os.path.join(folder, start.DYNAMIC_CONFIG)), ('begun', folder + start.BEGUN)):
                if part in there:
                    open(path, 'w').close()
            start.prepare(folder)
            if os.path.isdir(folder):
                self.assertEqual(0o700, os.stat(folder).st_mode & 0o777)
            return os.path.isdir(folder), os.path.exists(folder + start.BEGUN)

    def test_deletes_only_an_incomplete_initialization(self):
        for title, (there, system, bootstrapped, answer) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual(answer, self.prepare(there, system, bootstrapped))

    def test_keeps_permissions_that_it_cannot_change(self):
        with mock.patch.object(start.os, 'chmod', side_effect=PermissionError('not the owner')), contextlib.redirect_stdout(io.StringIO()) as printed:
            start.restrict_permissions('pgdata')
        self.assertIn('failed to change the permissions', printed.getvalue())


class LastStepOfBootstrap(unittest.TestCase):
    def is_kept(self, marker, age=0, meanwhile=lambda folder, system: None):
        """Starts on an empty volume, which gets a directory with Patroni's file, and starts again."""
        with tempfile.TemporaryDirectory() as volume, contextlib.redirect_stdout(io.StringIO()):
            folder = volume + '/pgdata'
            start.prepare(folder)
            system = int(time.time() - age) << 32
            os.makedirs(folder + '/global')
            for name in ('PG_VERSION', start.DYNAMIC_CONFIG, 'global/pg_control'):
                Path(folder, name).write_bytes(system.to_bytes(8, sys.byteorder))
            meanwhile(folder, str(system))
            with mock.patch.object(start, 'bootstrap_marker', return_value=str(system) if marker == THIS_CLUSTER else marker):
                start.prepare(folder)
            self.assertEqual(1, len(list(Path(volume).glob('*/global/pg_control'))), 'the data is never deleted')
            return os.path.isdir(folder)

    def test_is_repeated_only_if_the_marker_is_incomplete(self):
        self.assertEqual([False, True, True, True], [self.is_kept(marker) for marker in ('', None, THIS_CLUSTER, OTHER_CLUSTER)])

    def test_keeps_data_that_a_marker_has_named(self):
        self.assertTrue(self.is_kept('', meanwhile=lambda folder, system: start.PendingBootstrap(folder, lambda: system).poll()))
        for read in (lambda: '', mock.Mock(side_effect=OSError)):
            self.assertFalse(self.is_kept('', meanwhile=lambda folder, _, read=read: start.PendingBootstrap(folder, read).poll()))

    def test_keeps_data_that_was_copied_to_the_volume(self):
        self.assertTrue(self.is_kept('', age=60))

    def test_keeps_data_without_a_valid_record(self):
        self.assertTrue(self.is_kept('', meanwhile=lambda folder, _: os.unlink(folder + '.pending')))
        self.assertTrue(self.is_kept('', meanwhile=lambda folder, _: Path(folder + '.pending').write_bytes(b'\0\0')))


class SystemIdentifier(unittest.TestCase):
    def system(self, content):
        with mock.patch.object(start.Path, 'read_bytes', side_effect=[content]):
            return start.system_identifier('pgdata')

    def test_is_read_from_the_control_file(self):
        self.assertEqual('7', self.system((7).to_bytes(8, sys.byteorder) + b'rest'))

    def test_is_none_if_the_control_file_is_missing_or_empty(self):
        self.assertEqual([None, None], [self.system(FileNotFoundError()), self.system(b'')])

    def test_stops_the_program_if_the_control_file_is_unreadable(self):
        with self.assertRaises(OSError):
            self.system(PermissionError())


class BootstrappedSystem(unittest.TestCase):
    def bootstrapped(self, *answers):
        with mock.patch.dict(os.environ, PATRONI_NAME='my-db-0', PATRONI_KUBERNETES_NAMESPACE='ns'), mock.patch.object(start.signals, 'pause'), \
                mock.patch('cdk8s_patterns.common.kube_api.call', side_effect=answers) as call, contextlib.redirect_stdout(io.StringIO()):
            answer = start.until_success(start.bootstrapped_system)
        self.assertEqual(('GET', '/api/v1/namespaces/ns/configmaps/my-db-config'), call.call_args[0])
        return answer

    def test_is_read_from_the_configmap_of_patroni(self):
        self.assertEqual('7', self.bootstrapped({'metadata': {'annotations': {'initialize': '7'}}}))

    def test_is_none_before_and_during_a_bootstrap(self):
        self.assertIsNone(self.bootstrapped({'metadata': {'annotations': {'initialize': ''}}}))
        self.assertIsNone(self.bootstrapped({'metadata': {}}))
        self.assertIsNone(self.bootstrapped(urllib.error.HTTPError('', 404, 'not found', {}, None)))

    def test_is_requested_until_the_api_server_responds(self):
        errors = [OSError('no route'), urllib.error.HTTPError('', 503, 'unavailable', {}, None)]
        self.assertEqual('7', self.bootstrapped(*errors, {'metadata': {'annotations': {'initialize': '7'}}}))


class RestoreState(unittest.TestCase):
    def restored(self, system='7', note=True, started=False):
        with tempfile.TemporaryDirectory() as folder, mock.patch.object(start, 'STARTED', os.path.join(folder, 'started')), \
                mock.patch.dict(os.environ, PATRONI_NAME='my-db-0', PATRONI_KUBERNETES_NAMESPACE='ns'), \
                mock.patch.object(start, 'system_identifier', return_value=system), \
                mock.patch.object(state_restore, 'restore') as again:
            for path, is_there in ((os.path.join(folder, start.DYNAMIC_CONFIG), note), (start.STARTED, started)):
                if is_there:
                    open(path, 'w').close()
            start.restore_state(folder)
        return [call[0][:3] for call in again.call_args_list]

    def test_restores_the_configmaps_if_a_member_with_data_starts_in_a_new_pod(self):
        self.assertEqual([('ns', 'my-db', '7')], self.restored())

    def test_does_nothing_without_a_member_or_in_the_same_pod(self):
        for options in ({'system': None}, {'note': False}, {'started': True}):
            self.assertEqual([], self.restored(**options))


class RemoveRoleLabel(unittest.TestCase):
    def unlabel(self, answer):
        with mock.patch.dict(os.environ, PATRONI_NAME='my-db-0', PATRONI_KUBERNETES_NAMESPACE='ns'), \
                mock.patch('cdk8s_patterns.common.kube_api.call', side_effect=[answer]) as call, contextlib.redirect_stdout(io.StringIO()) as printed:
            start.unlabel()
        return call.call_args[0][:3], printed.getvalue()

    def test_removes_the_role_label_of_its_pod(self):
        patch = {'metadata': {'labels': {'role': None, 'cdk8s-patterns/patroni-role': None}}}
        self.assertEqual((('PATCH', '/api/v1/namespaces/ns/pods/my-db-0', patch), ''), self.unlabel({}))

    def test_failure_does_not_delay_the_start(self):
        self.assertIn('keeps its label', self.unlabel(OSError('no route'))[1])


if __name__ == '__main__':
    unittest.main()
