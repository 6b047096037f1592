import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.controller import hibernation

ALL, FIRST = 'ready stops stops', 'ready'


def responses(replicas: int, pods: str) -> list:
    """Of the API server, for a broker that is declared with one member unless `replicas` is more."""
    annotations = {} if replicas else {hibernation.HIBERNATED: '1'}
    items = [{'metadata': {'name': 'events-%d' % ordinal}, 'status': {'conditions': [{'type': 'Ready', 'status': str(state != 'down')}]}}
             for ordinal, state in enumerate(pods.split())]
    return [{'metadata': {'annotations': annotations}, 'spec': {'replicas': replicas, 'selector': {'matchLabels': {}}}}, {'items': items}]


def pauses(*checks) -> int:
    """The checks are 40 seconds apart."""
    replies = [reply for check in checks for reply in ([OSError()] if check is None else responses(*check))]
    count = 0
    with mock.patch.object(hibernation.kube_api, 'call', side_effect=replies), mock.patch.object(hibernation.time, 'monotonic', lambda: 40 * count):
        for _ in hibernation.pauses('shop', 'events'):
            count += 1
    return count


class HookOfTheController(unittest.TestCase):
    def test_ends_at_once_without_a_scale_down(self) -> None:
        self.assertEqual([0, 0], [pauses((3, ALL)), pauses((0, 'stops'))])

    def test_lasts_until_all_members_have_stopped_if_a_hibernation_meets_a_scale_down(self) -> None:
        self.assertEqual(6, pauses((1, ALL), (0, ALL), None, (0, ALL), (0, ALL), (0, 'stops'), (0, '')))

    def test_otherwise_ends_when_the_scale_down_is_over_blocked_or_slow(self) -> None:
        self.assertEqual(1, pauses((1, ALL), (1, FIRST)))
        self.assertEqual(0, pauses((1, 'down stops stops')))
        self.assertEqual(3, pauses(*[(1, ALL)] * 4))

    def test_ends_without_the_api_server(self) -> None:
        self.assertEqual(3, pauses(None, None, None))
