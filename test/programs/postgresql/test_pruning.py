import unittest
from unittest import mock

from cdk8s_patterns.postgresql import patroni_state
from cdk8s_patterns.postgresql.member import pruning

PROTECTED = pruning.NO_PRUNING
# the annotations of the ConfigMaps that exist; those that the member orders-0 patches
SITUATIONS = {
    'it is the primary': ({'leader': {'leader': 'orders-0'}, 'config': None, 'sync': {}}, ['leader', 'config', 'sync']),
    'there is no sync state': ({'leader': {'leader': 'orders-0'}, 'config': {}}, ['leader', 'config']),
    'one was recreated': ({'leader': {'leader': 'orders-0', **PROTECTED}, 'config': PROTECTED, 'sync': {}}, ['sync']),
    'it is a replica': ({'leader': {'leader': 'orders-1'}, 'config': {}, 'sync': {}}, []),
    'an election runs': ({'leader': {}, 'config': {}, 'sync': {}}, []),
    'the API server fails': ({}, []),
}


def requests(existing, *seconds):
    """The requests of polls at these times after the start."""
    def respond(_method, path, *_, **__):
        if path.rpartition('-')[2] not in existing:
            raise OSError(path)
        return {'metadata': {'annotations': existing[path.rpartition('-')[2]]}}

    with mock.patch.object(pruning.kube_api, 'call', side_effect=respond) as call, mock.patch.object(pruning, 'time') as time:
        time.monotonic.return_value = 0
        protection = pruning.Protection(patroni_state.Store('shop', 'orders'), 'orders-0')
        for now in seconds:
            time.monotonic.return_value = now
            protection.poll()
    return [one[0] for one in call.call_args_list]


class ConfigMapsOfPatroni(unittest.TestCase):
    def test_are_annotated_by_the_primary(self):
        for title, (existing, patched) in SITUATIONS.items():
            with self.subTest(title):
                self.assertEqual([(suffix, {'metadata': {'annotations': PROTECTED}}) for suffix in patched],
                                 [(one[1].rpartition('-')[2], one[2]) for one in requests(existing, 60) if one[0] == 'PATCH'])

    def test_are_checked_once_a_minute(self):
        self.assertEqual(2, len(requests({}, 1, 60, 61, 119, 120)))


if __name__ == '__main__':
    unittest.main()
