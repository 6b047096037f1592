import os
import unittest
import urllib.error
from unittest import mock

from cdk8s_patterns.postgresql.member import on_role_change

NOT_THE_PRIMARY = urllib.error.HTTPError('http://localhost', 503, 'not the primary', {}, None)


class OnRoleChange(unittest.TestCase):
    def run_with(self, role, labelled=(), answer=None):
        """The labels that are set, in order, if these pods have the primary label and Patroni responds with `answer`."""
        items = [{'metadata': {'name': name}} for name in labelled]
        with mock.patch.dict(os.environ, HOSTNAME='orders-1'), \
                mock.patch.object(on_role_change.sys, 'argv', ['on_role_change.py', 'psql', '/socket', 'on_role_change', role, 'orders']), \
                mock.patch.object(on_role_change.system_passwords, 'after_promotion') as self.set_passwords, \
                mock.patch.object(on_role_change.kube_api, 'read', return_value='ns'), \
                mock.patch.object(on_role_change.patroni_api, 'call', side_effect=answer), \
                mock.patch('cdk8s_patterns.common.kube_api.call', return_value={'items': items}) as call:
            on_role_change.main()
        return [(one[0][1].rsplit('/', 1)[1], one[0][2]['metadata']['labels']['role']) for one in call.call_args_list if one[0][0] == 'PATCH']

    CASES = {
        'no pod has the label': ([], [('orders-1', 'primary')]),
        'only the new primary has the label': (['orders-1'], []),
        'an old primary has the label': (['orders-0'], [('orders-1', 'primary'), ('orders-0', None)]),
        'both have the label': (['orders-0', 'orders-1'], [('orders-0', None)]),
        'all members have the label': (['orders-2', 'orders-1', 'orders-0'], [('orders-2', None), ('orders-0', None)]),
    }

    def test_labels_the_new_primary_first_and_then_removes_the_label_from_others(self):
        for title, (labelled, set_) in self.CASES.items():
            for role in ('primary', 'master'):
                with self.subTest(title, role=role):
                    self.assertEqual(set_, self.run_with(role, labelled))

    def test_removes_its_label_again_if_it_is_no_longer_the_primary(self):
        self.assertEqual([('orders-1', 'primary'), ('orders-1', None)], self.run_with('primary', ['orders-0'], NOT_THE_PRIMARY))

    def test_continues_if_patroni_does_not_respond_in_time(self):
        self.assertEqual([('orders-1', 'primary'), ('orders-0', None)], self.run_with('primary', ['orders-0'], OSError('timed out')))

    def test_does_nothing_on_a_replica(self):
        self.assertEqual([], self.run_with('replica', ['orders-0']))
        self.set_passwords.assert_not_called()

    def test_sets_the_passwords_of_system_users_even_if_labelling_fails(self):
        self.run_with('primary')
        self.set_passwords.assert_called_once()
        with mock.patch.object(on_role_change.role_label, 'take', side_effect=OSError('the API server is unavailable')), self.assertRaises(OSError):
            self.run_with('primary')
        self.set_passwords.assert_called_once()


if __name__ == '__main__':
    unittest.main()
