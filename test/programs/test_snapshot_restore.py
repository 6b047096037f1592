import unittest
from unittest import mock

from cdk8s_patterns.engine.member import snapshot_restore


class EmptyMember(unittest.TestCase):
    def test_bootstraps_only_if_its_statefulset_shows_that_it_restores_nothing(self):
        restoring = {'metadata': {'annotations': {snapshot_restore.ANNOTATION: 'nightly'}}}
        for statefulset, waits in ((restoring, True), (None, True), ({'metadata': {}}, False)):
            with mock.patch.object(snapshot_restore.peers, 'find_statefulset', return_value=statefulset):
                self.assertEqual(waits, bool(snapshot_restore.reason_to_wait('db-0')), statefulset)
