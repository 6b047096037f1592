import unittest

from cdk8s_patterns.engine import approval
from postgresql.situations import EMPTY, cluster, decide, want, without_leader
from test_placement import pending


def statefulset(**annotations):
    named = {getattr(approval, name): value for name, value in annotations.items()}
    return {'name': 'orders', 'namespace': 'shop', 'annotations': named}


def value_in(sentence):
    """The value for the annotation, from the message."""
    return sentence.partition(approval.APPROVED + '=')[2].partition(';')[0]


class ApprovalRequest(unittest.TestCase):
    def request(self, found, *evidence):
        return approval.request(found, 'the data of orders-1', 'orders-1', *evidence)

    def test_a_request_exists_only_if_confirmation_is_required(self):
        for found in ({'name': 'orders', 'namespace': 'shop'}, statefulset(), statefulset(REQUIRED='false')):
            self.assertIsNone(self.request(found, 'x'))

    def test_a_request_names_the_deleted_data_and_the_complete_command(self):
        self.assertRegex(self.request(statefulset(REQUIRED='true'), 'x'), r'^deleting the data of orders-1 requires confirmation: kubectl '
                         r'--namespace shop annotate statefulset orders --field-manager=flux-client-side-apply '
                         r'--overwrite cdk8s-patterns/approved-data-deletion=orders-1\.[0-9a-f]{8}$')

    def test_a_request_accepts_only_the_value_for_the_same_evidence(self):
        value = value_in(self.request(statefulset(REQUIRED='true'), 'x'))
        confirmed = statefulset(REQUIRED='true', APPROVED=value)
        self.assertIsNone(self.request(confirmed, 'x'))
        self.assertIsNotNone(self.request(confirmed, 'y'))


class ConfirmDeletion(unittest.TestCase):
    """Steps of an engine that delete data."""
    ASTRAY = {'unrecoverable': {'orders-2': 'forked'}, 'broken': [2]}

    def test_a_deleting_step_waits_for_confirmation_and_then_deletes(self):
        for found, step in ((cluster(**self.ASTRAY), 'reinitialize'), (pending(without_leader(None, EMPTY, EMPTY), 2, 1), 'free_node')):
            self.assertEqual(step, decide(want(), found)[0])
            found['statefulset'] = statefulset(REQUIRED='true')
            waits, why = decide(want(), found)
            self.assertEqual('wait', waits)
            found['statefulset'] = statefulset(REQUIRED='true', APPROVED=value_in(why))
            self.assertEqual(step, decide(want(), found)[0])

    def test_a_deleting_step_does_not_block_other_steps(self):
        found = cluster(**self.ASTRAY, outdated=[2], statefulset=statefulset(REQUIRED='true'))
        self.assertEqual(('evict', 'orders-2'), decide(want(), found))
        found = cluster(**self.ASTRAY, provisioned=None, statefulset=statefulset(REQUIRED='true'))
        self.assertEqual('provision', decide(want(), found)[0])


if __name__ == '__main__':
    unittest.main()
