import contextlib
import io
import json
import os
import random
import tempfile
import threading
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.common import http_client, watches
from cdk8s_patterns.expansion import expansion_controller, expansion_plan, volume_expansion, volume_usage

Claim, Limits, Usage = expansion_plan.Claim, expansion_plan.Limits, expansion_plan.Usage
GIB = 1 << 30


def claim(requested, capacity=None, condition=None):
    return Claim('1', int(requested * GIB), int((capacity or requested) * GIB), condition)


def failed(requested, capacity, is_infeasible=False):
    return claim(requested, capacity, 'no')._replace(has_error=True, is_infeasible=is_infeasible)


def limits(size, maximum=None):
    return Limits(size * GIB, maximum and maximum * GIB)


def usage(used, total):
    return Usage(int(total * GIB), int(used * GIB))


class Plan(unittest.TestCase):
    def test_the_next_size_follows_from_the_declaration_and_the_usage(self):
        for title, (state, expected) in {
            'a larger declared size': ((claim(10), limits(20), None, 0), 20),
            'a smaller declared size': ((claim(30), limits(20), None, 0), None),
            'the driver has rounded up': ((claim(10, 32), limits(20), None, 0), None),
            'a full volume without a maximum': ((claim(10), limits(10), usage(10, 10), 0), None),
            'below the threshold': ((claim(10), limits(10, 99), usage(6.9, 10), 0), None),
            'above the threshold': ((claim(10), limits(10, 99), usage(7.1, 10), 0), 15),
            'whole GiB': ((claim(15), limits(10, 99), usage(11, 15), 0), 23),
            'near the maximum': ((claim(90), limits(10, 99), usage(80, 90), 0), 99),
            'expanded manually beyond the maximum': ((claim(200), limits(10, 99), usage(190, 200), 0), None),
            'full while its expansion is pending': ((claim(15, 10), limits(10, 99), usage(10, 10), 0), None),
            'a folder on the full disk of a node': ((claim(10), limits(10, 99), usage(480, 500), 0), None),
            'a new replica': ((claim(10), limits(10, 99), None, 35 * GIB), 35),
            'a replica above the maximum': ((claim(10), limits(10, 99), None, 200 * GIB), 99),
            'a larger replica without a maximum': ((claim(10), limits(10), None, 35 * GIB), None),
            'a corrected size': ((failed(9000, 50), limits(100), usage(49, 50), 0), 100),
            'a corrected size with a maximum': ((failed(9000, 50), limits(50, 99), usage(49, 50), 0), 75),
            'an infeasible size below the maximum': ((failed(90, 50, True), limits(50, 99), usage(49, 50), 0), 75),
            'an infeasible size that is still declared': ((failed(90, 50, True), limits(90), None, 0), None),
            'a temporary error': ((failed(90, 50), limits(50, 99), usage(49, 50), 0), None),
            'a failed request with no need to grow': ((failed(9000, 50), limits(50), None, 0), None),
            'a large request in progress': ((claim(9000, 50), limits(100), None, 0), None),
        }.items():
            with self.subTest(title):
                self.assertEqual(expected and expected * GIB, expansion_plan.next_size(*state))

    def test_a_file_system_that_has_not_grown_starts_no_second_expansion(self):
        generator = random.Random(1)
        for _ in range(2000):
            size = generator.randrange(1 << 20, 1 << 44)
            bounds, full = Limits(size, generator.randrange(size + 1, 4 * size)), Usage(size, size)
            larger = expansion_plan.next_size(Claim('1', size, size), bounds, full, 0)
            self.assertTrue(size < larger <= bounds.maximum)
            self.assertIsNone(expansion_plan.next_size(Claim('2', larger, larger), bounds, full, larger))
            self.assertEqual(larger, expansion_plan.bytes_of(expansion_plan.quantity(larger)))

    def test_each_obstacle_has_a_message(self):
        for state, expected in (
            ((claim(10), limits(10, 99), usage(1, 10)), None),
            ((claim(20, 10), limits(20), None), 'expanding a to 20Gi: waiting for the CSI driver'),
            ((claim(20, 10, '100% of the quota'), limits(20), None), 'expanding a to 20Gi: 100% of the quota'),
            ((claim(99), limits(10, 99), usage(80, 99)),
             'over 70 % of a is used, and expansion.maxSize is 99Gi: raise it, or delete data'),
            ((claim(10), limits(10, 99), usage(1, 500)),
             'no automatic expansion of a: the file system doesn\'t have the size of the claim'),
            ((claim(10), limits(10, 99), usage(0, 0)),
             'no automatic expansion of a: the file system doesn\'t have the size of the claim'),
            ((claim(15), limits(10, 99), usage(9.5, 10)),
             'the file system of a is nearly full, and smaller than the claim: restart the pod'),
        ):
            found = expansion_plan.obstacle(*state)
            self.assertEqual(expected, found and found[1] % 'a')


class Loop(unittest.TestCase):
    """The controller of a StatefulSet `a`, against an API server whose claims grow at once."""

    def setUp(self):
        self.now, self.members, self.declared = 100, 2, {'data': {'size': '20Gi'}}
        self.claims = {'data-a-0': '10Gi', 'data-a-1': '10Gi'}
        self.phase, self.rejected, self.used, self.requests, self.annotations = 'Bound', {}, {}, [], {}
        self.of_claims = {}
        for patcher in (mock.patch.object(volume_expansion.time, 'time', lambda: self.now),
                        mock.patch.object(volume_expansion.kube_api, 'call', self.call),
                        mock.patch.object(volume_expansion.http_client, 'request', self.sidecar),
                        mock.patch.object(volume_expansion.time, 'monotonic', lambda: self.now)):
            patcher.start()
            self.addCleanup(patcher.stop)
        config = {'domain': 'a-headless', 'port': 1, 'replicas': False}
        self.controller = expansion_controller.ExpansionController('shop', 'a', config)
        self.controller.status.call = self.call

    def call(self, method, path, body=None, *_):
        name = path.rpartition('/')[2]
        if name == 'a-status':
            self.annotations.update({'cdk8s-patterns/' + key: value for key, value in body['data'].items()})
        if 'persistentvolumeclaims' not in path:
            annotations = {**self.annotations, volume_expansion.ANNOTATION: json.dumps(self.declared)}
            return {'metadata': {'name': 'a', 'uid': 'u', 'annotations': annotations}, 'spec': {'replicas': self.members}}
        self.requests.append((method, name))
        if name not in self.claims:
            raise urllib.error.HTTPError(path, 404, 'not found', None, None)
        if method == 'PATCH' and name in self.rejected:
            message = 'persistentvolumeclaims "%s" is forbidden: no' % name
            raise urllib.error.HTTPError(path, self.rejected[name], message, None, None)
        if method == 'PATCH':
            self.assertEqual(self.claims[name], body['metadata']['resourceVersion'])
            self.of_claims.setdefault(name, {}).update(body['metadata'].get('annotations', {}))
            self.claims[name] = body['spec']['resources']['requests']['storage']
        size = {'storage': self.claims[name]}
        refusal = {'capacity': {'storage': '10Gi'}, 'allocatedResources': size,
                   'allocatedResourceStatuses': {'storage': 'ControllerResizeInfeasible'},
                   'conditions': [{'type': 'ControllerResizeError', 'message': 'too large'}]}
        metadata = {'resourceVersion': self.claims[name], 'annotations': self.of_claims.get(name)}
        return {'metadata': metadata, 'spec': {'resources': {'requests': size}},
                'status': {'phase': self.phase, 'capacity': size, **(refusal if self.claims[name].endswith('Ti') else {})}}

    def sidecar(self, method, url, timeout):
        member = url[len('http://'):].partition('.')[0]
        if member not in self.used:
            raise ConnectionRefusedError()
        used = self.used[member]
        return {'data': {'total': 10 * GIB, 'available': (10 - used) * GIB}} if isinstance(used, int) else used

    def test_an_apply_is_done_when_all_claims_have_the_declared_size(self):
        self.rejected = {'data-a-1': 403}
        self.loops(1)
        is_done, failures = self.controller.expansion.progress()
        self.assertEqual((False, ['VolumeNotExpanded']), (is_done, [failure.reason for failure in failures]))
        self.rejected = {}
        self.loops(4)
        self.assertEqual((True, []), self.controller.expansion.progress())

    def loops(self, count):
        """Returns `why` after loops that are five seconds apart."""
        with contextlib.redirect_stdout(io.StringIO()):
            for _ in range(count):
                self.controller.loop()
                self.now += 5
        return self.annotations.get('cdk8s-patterns/why')

    def test_claims_get_the_declared_size_and_are_then_read_rarely(self):
        self.assertIsNone(self.loops(3))
        self.assertEqual({'data-a-0': '20Gi', 'data-a-1': '20Gi'}, self.claims)
        self.assertEqual(['GET', 'PATCH'] * 2, [method for method, _ in self.requests])

    def with_silent_watches(self, loops):
        """As in the idle controller of an engine."""
        with mock.patch.object(watches.Watch, 'launch', lambda watch: setattr(watch, 'is_confirmed', True)):
            for _ in range(loops):
                self.controller.expansion.watches.begin_loop(True)
                self.loops(1)

    def test_watched_claims_are_read_again_only_before_they_grow(self):
        self.declared, self.used = {'data': {'size': '10Gi', 'maxSize': '99Gi'}}, {'a-0': 1, 'a-1': 1}
        self.with_silent_watches(12)
        self.assertEqual([('GET', 'data-a-0'), ('GET', 'data-a-1')], self.requests)
        self.used, self.claims['data-a-0'] = {'a-0': 9, 'a-1': 9}, '50Gi'
        self.with_silent_watches(2)
        self.assertEqual({'data-a-0': '50Gi', 'data-a-1': '15Gi'}, self.claims)

    def test_a_refused_size_fails_the_apply_and_the_corrected_one_succeeds(self):
        self.declared = {'data': {'size': '100Ti'}}
        self.assertRegex(self.loops(3), 'lower expansion.size and maxSize to a size above 10Gi.*too large')
        self.assertEqual(['VolumeNotExpanded'], [failure.reason for failure in self.controller.expansion.progress()[1]])
        self.declared = {'data': {'size': '100Gi'}}
        self.assertIsNone(self.loops(2))
        self.assertEqual(({'100Gi'}, (True, [])), (set(self.claims.values()), self.controller.expansion.progress()))

    def test_growth_speeds_up_within_a_day_and_slows_down_after_it(self):
        self.members, self.claims, self.declared = 1, {'data-a-0': '5Gi'}, {'data': {'size': '5Gi', 'maxSize': '999Gi'}}
        sizes = []
        for hours in (1, 1, 1, 1, 25):
            self.now += hours * 3600
            self.used = {'a-0': {'data': {'total': expansion_plan.bytes_of(self.claims['data-a-0']), 'available': 0}}}
            self.loops(3)
            sizes.append(self.claims['data-a-0'])
        self.assertEqual(['8Gi', '16Gi', '48Gi', '192Gi', '288Gi'], sizes)

    def test_data_that_outgrows_the_scratch_volume_is_reported_before_it_fills_it(self):
        self.declared, self.used = {'data': {'size': '10Gi', 'maxSize': '99Gi'}}, {'a-0': 6, 'a-1': 6}
        self.controller.expansion.config['scratch'] = {'size': '10Gi', 'prop': 'storage.expansion.size'}
        self.assertIsNone(self.loops(3))
        self.used['a-1'] = 8
        self.assertRegex(self.loops(3), 'data-a-1 is outgrowing the 10Gi .*: raise storage.expansion.size to 15Gi')
        self.controller.expansion.config['scratch']['size'] = '15Gi'
        self.assertIsNone(self.loops(1))

    def test_a_replaced_claim_and_a_late_claim_are_expanded(self):
        del self.claims['data-a-1']
        self.assertIsNone(self.loops(2))
        self.claims = {'data-a-0': '10Gi', 'data-a-1': '10Gi'}
        self.loops(2)
        self.assertEqual({'20Gi'}, set(self.claims.values()))

    def test_a_claim_is_not_patched_before_it_is_bound(self):
        self.phase = 'Pending'
        self.loops(2)
        self.assertEqual({'GET'}, {method for method, _ in self.requests})

    def test_a_rejection_is_reported_once_for_all_claims_until_a_retry_succeeds(self):
        self.rejected = dict.fromkeys(self.claims, 403)
        self.assertEqual('can\'t expand data-a-0, data-a-1: HTTP Error 403: persistentvolumeclaims is forbidden: no',
                         self.loops(3))
        self.assertEqual(2, sum(method == 'PATCH' for method, _ in self.requests))
        self.rejected = {}
        self.assertIsNone(self.loops(1))

    def test_a_conflict_is_retried_in_the_next_loop_and_blocks_no_other_claim(self):
        self.rejected = {'data-a-0': 409}
        self.loops(1)
        self.assertEqual('20Gi', self.claims['data-a-1'])
        self.rejected = {}
        self.assertIsNone(self.loops(1))
        self.assertEqual('20Gi', self.claims['data-a-0'])

    def test_only_the_full_volume_of_an_app_grows_and_all_volumes_of_replicas(self):
        self.declared, self.used = {'data': {'size': '10Gi', 'maxSize': '99Gi'}}, {'a-0': 1, 'a-1': 8}
        self.loops(2)
        self.assertEqual({'data-a-0': '10Gi', 'data-a-1': '15Gi'}, self.claims)
        self.controller.expansion.config['replicas'] = True
        self.loops(1)
        self.assertEqual({'15Gi'}, set(self.claims.values()))

    def test_a_sidecar_without_a_valid_response_is_reported_after_minutes(self):
        self.declared = {'data': {'size': '10Gi', 'maxSize': '99Gi'}}
        for response in (None, 'text', [], {'data': 1}, {'data': {}}, {'data': {'total': 'a', 'available': 1}}):
            self.used = {'a-0': 1, 'a-1': 1}
            self.assertIsNone(self.loops(3))
            self.used['a-1'] = response
            self.assertIsNone(self.loops(30))
            self.assertEqual('no automatic expansion of data-a-1: the sidecar volume-usage doesn\'t respond', self.loops(9))

    def test_a_loop_reads_a_limited_number_of_claims_and_every_claim_has_its_turn(self):
        self.members = 200
        self.claims = {'data-a-%d' % ordinal: '10Gi' for ordinal in range(100, 200)}
        self.loops(1)
        self.assertEqual(volume_expansion.MAX_READS, len(self.requests))
        self.loops(9)
        self.assertEqual({'20Gi'}, set(self.claims.values()))


class Sidecar(unittest.TestCase):
    def test_it_serves_the_size_of_each_volume(self):
        with tempfile.TemporaryDirectory() as folder, volume_usage.server(folder, 0) as server:
            os.mkdir(os.path.join(folder, 'data'))
            threading.Thread(target=server.handle_request).start()
            found = http_client.request('GET', 'http://127.0.0.1:%d/' % server.server_address[1])
            expected = os.statvfs(folder)
        self.assertEqual(['data'], list(found))
        self.assertEqual(expected.f_blocks * expected.f_frsize, found['data']['total'])
        self.assertTrue(0 < found['data']['available'] <= found['data']['total'])
