import contextlib
import random
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.engine.controller import volumes
from programs import Messages

DECLARED = {'members': ['orders-0', 'orders-1'], 'volumeAttributes': 'fast'}


def claim(declared=None, current=None, status=None):
    found = {'spec': {}, 'status': {}}
    if declared:
        found['spec']['volumeAttributesClassName'] = declared
    if current:
        found['status']['currentVolumeAttributesClassName'] = current
    if status:
        found['status']['modifyVolumeStatus'] = {'status': status}
    return found


class VolumeAttributes(unittest.TestCase):
    def changes(self, answers, declared=DECLARED, rounds=1):
        """The requests to the API server, and the output."""
        printed = Messages()
        with mock.patch.object(volumes.kube_api, 'call', side_effect=answers) as call, contextlib.redirect_stdout(printed):
            actor = volumes.Volumes('shop')
            for _ in range(rounds):
                actor.reconcile(declared)
        return [request.args for request in call.call_args_list], printed.getvalue().splitlines()

    def test_the_controller_sets_the_declared_class_on_a_claim(self):
        requests, printed = self.changes([claim('slow', 'slow'), claim('fast', 'slow', 'InProgress')])
        path = '/api/v1/namespaces/shop/persistentvolumeclaims/data-orders-0'
        self.assertEqual([('GET', path), ('PATCH', path, {'spec': {'volumeAttributesClassName': 'fast'}}, 'application/merge-patch+json')], requests)
        self.assertEqual(['the volume of orders-0 is being changed to fast: InProgress'], printed)

    def test_the_controller_checks_one_claim_in_each_round_and_reports_each_state_once(self):
        requests, printed = self.changes([claim('fast', 'fast')] * 4, rounds=4)
        self.assertEqual(['data-orders-0', 'data-orders-1'] * 2, [path.split('/')[-1] for _, path in requests])
        self.assertEqual(['the volume of orders-%d has the attributes of fast' % i for i in range(2)], printed)

    def test_the_controller_sends_no_request_if_no_class_is_declared(self):
        self.assertEqual(([], []), self.changes([], {'members': ['orders-0']}))

    def test_the_controller_reports_why_a_change_is_impossible_and_continues(self):
        for title, (answers, message) in {
            'the CSI driver rejects the change': ([claim('fast', None, 'Infeasible')], 'is being changed to fast: Infeasible'),
            'the API server drops the field': ([claim(), claim()], "can't be changed to fast: this cluster has no VolumeAttributesClass support"),
            'no claim yet': ([urllib.error.HTTPError('', 404, 'not found', None, None)], "isn't changed to fast: HTTP Error 404: not found"),
            'the API server is unavailable': ([OSError('refused')], "isn't changed to fast: refused"),
        }.items():
            with self.subTest(title):
                self.assertEqual(['the volume of orders-0 ' + message], self.changes(answers)[1])


def sized(name='data-orders-0', request='10Gi', capacity=None, storage_class='ssd'):
    return {'metadata': {'name': name}, 'spec': {'storageClassName': storage_class, 'resources': {'requests': {'storage': request}}},
            'status': {'capacity': {'storage': capacity}} if capacity else {}}


class DeclaredVolumes(unittest.TestCase):
    def test_a_claim_that_lacks_the_size_or_class_of_the_template_is_reported(self):
        smaller = 'the size 20Gi is declared, but there is only 10Gi in '
        for title, (template, claims, messages) in {
            'the same size in other units': (sized(), [sized(capacity='10240Mi')], []),
            'a larger volume': (sized(request='20Gi'), [sized(capacity='1Ti')], []),
            'a claim that is not bound': (sized(), [sized()], []),
            'the default class': (sized(storage_class=None), [sized()], []),
            'claims that were not expanded': (sized(request='20Gi'), [sized('a'), sized('b', capacity='10Gi')],
                                              [smaller + 'a, b: expand each claim, or replace one member after the other']),
            'a volume that has not grown': (sized(request='20Gi'), [sized('a', '20Gi', '10Gi')],
                                            [smaller + 'a: the expansion is requested, see the Events of each claim']),
            'another class': (sized(storage_class='fast'), [sized('a'), sized('b', storage_class='fast')],
                              ['the StorageClass fast is declared, but not that of a: replace one member after the other']),
        }.items():
            with self.subTest(title):
                self.assertEqual([('VolumeDiffers', message + ' (docs/how-to/storage.md)', False) for message in messages],
                                 list(volumes.differences(template['spec'], claims)))

    def test_claims_are_read_only_after_a_change_and_while_they_differ(self):
        actor, clock = volumes.Volumes('shop'), mock.Mock(return_value=0)

        def loop(size, answer, uid='first', seconds=60):
            clock.return_value += seconds
            statefulset = {'spec': {'volumeClaimTemplates': [sized('data', size)]}}
            with mock.patch.object(volumes.kube_api, 'call', side_effect=[answer]) as call, mock.patch('time.monotonic', clock), \
                    contextlib.redirect_stdout(Messages()):
                problems = actor.problems(DECLARED, statefulset, {'orders-0': {'uid': uid, 'ready': True}})
            return call.call_count, len(problems)

        self.assertEqual([(1, 0), (0, 0), (1, 0)], [loop('10Gi', sized()), loop('10Gi', None), loop('10Gi', sized(), 'second')])
        self.assertEqual([(1, 1), (1, 1), (0, 1)], [loop('20Gi', OSError()), loop('20Gi', sized()), loop('20Gi', None, seconds=3)])
        self.assertEqual([(1, 0), (0, 0)], [loop('20Gi', sized(capacity='20Gi')), loop('20Gi', None)])

    def test_all_spellings_of_a_quantity_have_the_same_amount(self):
        source = random.Random(1)
        for _ in range(200):
            number, power = source.randrange(1, 10 ** 6), source.randrange(1, 7)
            self.assertEqual({number * 1000 ** power}, set(map(volumes.amount, [
                '%d%s' % (number, ' kMGTPE'[power]), '%de%d' % (number, 3 * power), '%d%sm' % (number, '000' * (power + 1))])))
            self.assertEqual(number * 1024 ** power + 1024 ** power // 2, volumes.amount('%d.5%si' % (number, ' KMGTPE'[power])))
        for invalid in ('', 'Gi', '1GB', '1.2.3'):
            self.assertRaises(ValueError, volumes.amount, invalid)


if __name__ == '__main__':
    unittest.main()
