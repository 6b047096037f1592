import unittest
from unittest import mock

from cdk8s_patterns.engine.controller import revisions


def revision(programs='d000000001', files='d000000001', **annotations):
    names = ['postgresql-member-programs-d123456789-' + programs, 'orders-patroni-' + files]
    return {'data': {'spec': {'template': {
        'metadata': {'annotations': annotations},
        'spec': {'volumes': [{'projected': {'sources': [{'configMap': {'name': name}} for name in names]}}]}}}}}


def are_equivalent(old, new):
    with mock.patch.object(revisions, 'find', lambda path: old if path.endswith('/old') else new):
        return revisions.Revisions('shop').are_equivalent('old', 'new')


class Restarts(unittest.TestCase):
    def test_another_name_of_the_programs_alone_requires_no_restart(self):
        self.assertTrue(are_equivalent(revision(), revision(programs='d000000002')))

    def test_any_other_change_of_the_template_requires_a_restart(self):
        for new in (revision(programs='d000000002', config='d1'), revision(files='d000000002'), revision(restartedAt='now')):
            with self.subTest(new):
                self.assertFalse(are_equivalent(revision(), new))

    def test_a_deleted_revision_requires_a_restart(self):
        self.assertFalse(are_equivalent(None, revision()))
        self.assertFalse(are_equivalent(None, None))
