import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.mysql import bootstrap_marker
from mysql.test_healing import MARK, YOUNG, online

DECLARED = ['shop-0', 'shop-1', 'shop-2']


class MarkerChanges(unittest.TestCase):
    def test_record_which_members_have_been_in_the_group(self):
        for title, before, answer, declared, changed in [
            ('no change', MARK, online(), DECLARED, None),
            ('other members have joined', YOUNG, online(), DECLARED, {'members': 'shop-0 shop-1 shop-2'}),
            ('a member is still recovering', YOUNG, online(group={'shop-0': 'ONLINE', 'shop-1': 'RECOVERING'}), DECLARED, None),
            ('a member is lost and may return', MARK, online(sees=(0, 1)), DECLARED, None),
            ('a removed member is still in the group', MARK, online(), DECLARED[:1], None),
            ('two removed members have left the group', MARK, online(sees=(0,)), DECLARED[:1], {'members': 'shop-0'}),
            ('the member that restarted the group was recorded', {**MARK, 'restarts': 'shop-0'}, online(), DECLARED, {'restarts': None}),
            ('a member that had stopped is online', {**MARK, 'ended-shop-0': 'set'}, online(), DECLARED, {'ended-shop-0': None}),
            ('a member that had stopped is still offline', {**MARK, 'ended-shop-2': 'set'}, online(sees=(0, 1)), DECLARED, None),
            ('a loss was accepted, and the group is online', {**MARK, 'accept-loss-of': 'shop-0'}, online(), DECLARED, {'accept-loss-of': None}),
        ]:
            with self.subTest(title):
                self.assertEqual(changed, bootstrap_marker.needed_patch(before, answer, declared))


class CreateMarker(unittest.TestCase):
    def create(self, error=None):
        """The marker that is read after it was created."""
        call = mock.Mock(side_effect=error)
        with mock.patch.object(kube_api, 'call', call), \
                mock.patch.object(bootstrap_marker, 'find', lambda path: {'metadata': {'resourceVersion': '7'}, 'data': {'founder': path}}):
            return bootstrap_marker.Marker('default', 'shop').create('u0', 'shop-0'), call

    def test_creates_it_once_with_a_unique_group_name(self):
        found, call = self.create()
        self.assertEqual('/api/v1/namespaces/default/configmaps/shop-founded', found['founder'])
        data = call.call_args.args[2]['data']
        self.assertEqual(('u0', 'shop-0', 36), (data['founder'], data['members'], len(data['name'])))
        self.assertNotEqual(data['name'], self.create()[1].call_args.args[2]['data']['name'])

    def test_can_not_overwrite_an_existing_marker(self):
        paths = {self.create()[1].call_args.args[1] for _ in range(2)}
        self.assertEqual(2, len(paths))
        for path in paths:
            self.assertRegex(path, r'/shop-founded\?fieldManager=[-\w]+$')

    def test_returns_the_marker_of_a_member_that_was_faster(self):
        found, _ = self.create(urllib.error.HTTPError('', 409, 'there', {}, None))
        self.assertTrue(found)

    def test_fails_if_the_api_server_rejects_it(self):
        with self.assertRaises(OSError):
            self.create(urllib.error.HTTPError('', 403, 'forbidden', {}, None))


class ClaimRestart(unittest.TestCase):
    def claim(self, error=None, exists=True, data=MARK):
        found = {'metadata': {'resourceVersion': '7'}, 'data': data} if exists else None
        with mock.patch.object(kube_api, 'call', side_effect=error) as call, mock.patch.object(bootstrap_marker, 'find', return_value=found):
            marker = bootstrap_marker.Marker('default', 'shop')
            marker.read()
            return marker.claim('shop-1', ['shop-0', 'shop-1']), call

    def test_records_which_member_restarts_the_group_with_the_resource_version_that_was_read(self):
        claimed, call = self.claim()
        self.assertTrue(claimed)
        self.assertEqual({'data': {'restarts': 'shop-1'}, 'metadata': {'resourceVersion': '7'}}, call.call_args.args[2])

    def test_begins_a_new_history_after_an_accepted_loss(self):
        _, call = self.claim(data={**MARK, 'accept-loss-of': 'shop-0'})
        self.assertIn('history', call.call_args.args[2]['data'])

    def test_records_the_removed_members_whose_loss_was_accepted(self):
        _, call = self.claim(data={**MARK, 'accept-loss-of': 'shop-0 shop-2', 'given-up': 'shop-4'})
        marker = call.call_args.args[2]['data']
        self.assertEqual('shop-2 shop-4', marker['given-up'])
        for returned, rest in [(['shop-2'], 'shop-4'), (['shop-2', 'shop-4'], None)]:
            status = {'group': dict.fromkeys(returned, 'ONLINE')}
            self.assertEqual(rest, bootstrap_marker.needed_patch(marker, status, returned)['given-up'])

    def test_fails_if_the_marker_changed_since_it_was_read(self):
        self.assertFalse(self.claim(urllib.error.HTTPError('', 409, 'conflict', {}, None))[0])

    def test_is_unknown_if_the_api_server_does_not_respond(self):
        with self.assertRaises(OSError):
            self.claim(urllib.error.HTTPError('', 500, 'away', {}, None))

    def test_is_not_needed_without_a_marker(self):
        claimed, call = self.claim(exists=False)
        self.assertTrue(claimed)
        call.assert_not_called()
