import contextlib
import json
import unittest
from unittest import mock

from cdk8s_patterns.jobs import record_migration
from programs import Messages

WANTED = {'name': 'migrate-done', 'annotations': {'tool': 'keep'}}


class RecordMigration(unittest.TestCase):
    def test_a_migration_adds_the_key_of_its_job_and_keeps_other_keys(self):
        call = mock.Mock()
        record_migration.record(WANTED, 'migrate-d1', 'shop', '2026-01-01T00:00:00Z', call)
        call.assert_called_once_with(
            'PATCH', '/api/v1/namespaces/shop/configmaps/migrate-done?fieldManager=migrate-d1&force=true',
            {'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': WANTED, 'data': {'migrate-d1': '2026-01-01T00:00:00Z'}},
            'application/apply-patch+yaml')


class RecordMigrationProgram(unittest.TestCase):
    def run_program(self, results):
        """Returns the output and the number of pauses."""
        with mock.patch.object(record_migration, 'record', side_effect=results), mock.patch.object(record_migration.kube_api, 'read'), \
                mock.patch('builtins.open', mock.mock_open(read_data=json.dumps(WANTED))), mock.patch('sys.argv', ['program', 'file']), \
                mock.patch.dict('os.environ', JOB='migrate-d1'), mock.patch('time.sleep') as pause, \
                contextlib.redirect_stdout(Messages()) as printed:
            record_migration.main()
        return printed.getvalue().splitlines(), pause.call_count

    def test_recording_is_retried_while_the_api_server_is_unavailable(self):
        printed, pauses = self.run_program([OSError('unavailable'), OSError('unavailable'), None])
        self.assertEqual('done: migrate-d1 of the ConfigMap migrate-done', printed[-1])
        self.assertEqual(['trying again: unavailable'] * 2, printed[:-1])
        self.assertEqual(2, pauses)

    def test_recording_fails_after_the_last_attempt(self):
        with self.assertRaises(OSError):
            self.run_program(OSError('unavailable'))
