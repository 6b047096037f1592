import unittest
import urllib.error
from typing import Any, Optional
from unittest import mock

from cdk8s_patterns.jobs import launch_once

WANTED = {'name': 'seed', 'marker': 'seed-done', 'annotations': {}}


def manifest(version: Optional[str], condition: str = '') -> dict:
    return {
        'metadata': {'uid': 'a', 'annotations': {launch_once.VERSION: version}},
        'spec': {'jobTemplate': {'metadata': {'labels': {}}, 'spec': {}}},
        'status': {'conditions': [{'type': condition, 'status': 'True'}], 'completionTime': 'now'},
    }


def outcome(objects: dict) -> tuple:
    changes = []

    def call(method: str, path: str, *_: Any) -> Any:
        kind = path.split('/')[-2]
        if method != 'GET':
            return changes.append('%s %s' % (method, kind))
        if kind not in objects:
            raise urllib.error.HTTPError(path, 404, '', mock.Mock(), None)
        return objects[kind]
    return launch_once.step(WANTED, 'new', 'shop', call)[0], changes


class LaunchOnce(unittest.TestCase):
    def test_the_program_runs_only_until_it_has_succeeded(self) -> None:
        for objects, code, changes in [
            ({}, None, ['PATCH jobs']),
            ({'configmaps': {}}, 0, []),
            ({'cronjobs': manifest('old')}, None, []),
            ({'jobs': manifest('old')}, None, []),
            ({'jobs': manifest('old', 'Complete')}, 0, ['PATCH configmaps']),
            ({'jobs': manifest('old', 'Failed')}, None, ['DELETE jobs']),
            ({'jobs': manifest('newer', 'Failed'), 'cronjobs': manifest('newer')}, None, []),
            ({'jobs': manifest('new', 'Failed')}, 3, []),
            ({'jobs': manifest(None, 'Failed')}, 3, []),
        ]:
            with self.subTest(objects):
                self.assertEqual(outcome({'cronjobs': manifest('new'), **objects}), (code, changes))

    def test_an_error_does_not_count_as_a_missing_marker(self) -> None:
        with self.assertRaises(OSError):
            launch_once.step(WANTED, 'new', 'shop', mock.Mock(side_effect=urllib.error.HTTPError('', 403, '', mock.Mock(), None)))
