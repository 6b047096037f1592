import contextlib
import io
import json
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.mysql.member import maintenance, settings
from mysql import entered


def use_settings(test, declared, accepted):
    """Moves the files of settings.py to a temporary folder. Returns the declared option file."""
    folder = Path(entered(test, tempfile.TemporaryDirectory()))
    for name in ('DECLARED', 'PARAMETERS', 'ACCEPTED', 'ON_TRIAL', 'REJECTED'):
        entered(test, mock.patch.object(settings, name, folder / name))
    settings.DECLARED.write_text(declared)
    settings.ACCEPTED.write_text(accepted)
    entered(test, contextlib.redirect_stdout(io.StringIO()))
    return settings.DECLARED


class ChangedSettings(unittest.TestCase):
    def setUp(self):
        use_settings(self, declared='a=1\nloose_b=2\n', accepted='a=1\n')
        self.settings = settings.Settings()

    def begin(self, error=''):
        with mock.patch.object(settings.subprocess, 'run', return_value=mock.Mock(returncode=int(bool(error)), stderr=error)):
            self.settings.begin('')

    def check(self, *outputs):
        with mock.patch.object(settings.sql, 'run', side_effect=outputs):
            return [self.settings.check() for _ in outputs][-1]

    def assert_fallback(self, error):
        self.assertFalse(self.check('{}'))
        self.assertEqual((settings.ACCEPTED, 'a=1\n', False), (self.settings.file, settings.ACCEPTED.read_text(), settings.ON_TRIAL.exists()))
        with mock.patch.object(maintenance.reports, 'publish') as publish:
            maintenance.Maintenance('shop-2', 'ns', lambda: None).report()
        self.assertIn('rejects the change of b (' + error, publish.call_args.args[2]['SettingRejected'])

    def test_are_accepted_when_the_server_responds_however_long_it_starts(self):
        self.begin()
        self.assertFalse(self.check(*[OSError('ERROR 2002 (HY000)')] * 9, *[OSError('no response within 4 s')] * 9))
        self.assertTrue(settings.ON_TRIAL.exists())
        self.check('{}')
        self.assertEqual((settings.DECLARED.read_text(), False), (settings.ACCEPTED.read_text(), settings.ON_TRIAL.exists()))
        self.assertFalse(self.settings.falls_back(1))

    def test_fall_back_if_the_validation_fails(self):
        self.begin('0 [ERROR] [MY-000067] [Server] unknown variable\n0 [ERROR] [MY-010119] [Server] Aborting')
        self.assert_fallback('unknown variable)')

    def test_fall_back_if_the_init_file_fails(self):
        self.begin()
        self.assertTrue(self.check('1298 Unknown time zone\n{}'))
        self.assert_fallback('1298')

    def test_fall_back_if_the_server_keeps_rejecting_the_status_query(self):
        self.begin()
        self.assertTrue(self.check(*[OSError('ERROR 1104')] * settings.MAX_FAILED_CHECKS))
        self.assert_fallback('ERROR 1104')

    def test_are_blamed_for_an_exit_only_if_the_previous_ones_work(self):
        self.begin()
        self.assertEqual([False, True, False], [self.settings.falls_back(code) for code in (137, 1, 1)])
        self.assertFalse(settings.REJECTED.exists())
        self.assert_fallback('it exited')

    def test_stop_a_member_that_has_no_accepted_ones(self):
        settings.ACCEPTED.unlink()
        with self.assertRaises(SystemExit):
            self.begin('0 [ERROR] [MY-000067] [Server] unknown variable')
        self.assertIn('unknown variable', settings.REJECTED.read_text())

    def test_replace_persisted_values_only_of_declared_parameters(self):
        file, value = settings.DECLARED.with_name('mysqld-auto.cnf'), {'Value': '1'}
        file.write_text(json.dumps({'Version': 2, 'static': {'a': value}, 'dynamic': {'b': value, 'c': value}}))
        settings.PARAMETERS.write_text('["a", "b"]')
        settings.reset_persisted(file.parent)
        self.assertEqual({'Version': 2, 'dynamic': {'c': value}}, json.loads(file.read_text()))
