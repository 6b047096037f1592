"""The sizes of a member while pods with the old and the new memory limit coexist."""
import json
import os
import unittest
from unittest import mock

from cdk8s_patterns.valkey.member import files, own_limit


def config(memory):
    return {'memory': memory, 'parameters': {'hz': str(memory), **dict.fromkeys(own_limit.SIZED, str(memory // 2))}}


class PodWith200(unittest.TestCase):
    def parameters_after(self, *limits):
        stored = {}
        with mock.patch.multiple(files, read=stored.get, write=stored.__setitem__), mock.patch.dict(os.environ, {own_limit.LIMIT: '200'}):
            for limit in limits:
                stored[files.CONFIG] = json.dumps(config(limit))
                result = own_limit.read_config()
        return result['parameters']

    def test_keeps_its_sizes_when_the_limit_is_raised_and_takes_other_parameters(self):
        self.assertEqual({**config(200)['parameters'], 'hz': '1600'}, self.parameters_after(200, 800, 1600))

    def test_takes_lower_sizes_so_that_its_data_fits_the_new_pods(self):
        self.assertEqual(config(100)['parameters'], self.parameters_after(200, 800, 100))

    def test_that_starts_with_a_larger_configuration_takes_its_share(self):
        self.assertEqual('100', self.parameters_after(800)['maxmemory'])
