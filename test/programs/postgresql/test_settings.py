import random
import unittest
from unittest import mock

from cdk8s_patterns.postgresql.controller import settings
from cdk8s_patterns.postgresql.member import parameter_trial
from postgresql.situations import REPLICA, cluster, decide, want


class SelectParameters(unittest.TestCase):
    # declared, accepted before, in effect, rejected
    CASES = {
        'all are valid': ({'a': '2'}, {'a': '1', 'b': '1'}, {'a': '2'}, []),
        'a changed value is invalid': ({'a': 'bad', 'b': '2'}, {'a': '1', 'b': '1'}, {'a': '1', 'b': '2'}, ['a']),
        'a new parameter is invalid': ({'a': 'bad', 'b': '2'}, {'c': '1'}, {'b': '2'}, ['a']),
        'another image rejects the previous value': ({'a': 'bad', 'b': '1'}, {'a': 'bad', 'b': '1'}, {'b': '1'}, ['a']),
    }

    def test_replaces_only_rejected_values(self):
        for title, (declared, previous, expected, names) in self.CASES.items():
            with self.subTest(title):
                accepted, rejected = parameter_trial.select(declared, previous, lambda tried: 'invalid' if 'bad' in tried.values() else None)
                self.assertEqual((expected, names), (accepted, list(rejected)))

    def test_reads_back_the_values_of_a_configuration_file(self):
        generator = random.Random(1)
        for _ in range(200):
            values = {name: ''.join(generator.choices("a '\\=#ü", k=generator.randrange(8))) for name in ('a', 'b.c')}
            with mock.patch('pathlib.Path.read_text', return_value=parameter_trial.config_file({**values, 'other': '1'})):
                self.assertEqual(values, parameter_trial.last_used('data', values))


class ReportSettings(unittest.TestCase):
    def step(self, declared, outdated):
        seen = cluster(outdated=outdated)
        seen['members']['orders-2'] = {**REPLICA, 'rejected': {'timezone': {'value': 'Mars', 'error': 'invalid value'}}}
        return decide({**want(), 'parameters': {'timezone': declared}}, seen)

    def test_rejected_parameter_holds_the_rollout(self):
        self.assertIn('the server rejects the parameter timezone (invalid value)', self.step('Mars', [0, 1])[1])

    def test_corrected_value_or_image_is_rolled_out(self):
        self.assertEqual(('evict', 'orders-1'), self.step('UTC', [0, 1]))
        self.assertEqual(('evict', 'orders-2'), self.step('Mars', [0, 1, 2]))

    def test_reports_only_declared_bootstrap_settings_that_differ(self):
        seen = cluster(initdb={'encoding': 'UTF8', 'locale': 'C', 'dataChecksums': True})
        [problem] = settings.problems({**want(), 'initdb': {'encoding': 'UTF8', 'dataChecksums': False}}, seen)
        self.assertIn('initdb.dataChecksums is false, but the cluster was bootstrapped with true', problem.message)

    def test_reports_only_declared_parameters_that_alter_system_overrides(self):
        [problem] = settings.problems({**want(), 'parameters': {'work_mem': '8MB'}}, cluster(overridden=['jit', 'work_mem']))
        self.assertIn('overrides the parameter work_mem on orders-0', problem.message)

    def test_detects_a_locale_that_is_not_installed(self):
        self.assertEqual([True, False], [settings.has_locale(name) for name in ('C', 'xx_XX.UTF-8')])
