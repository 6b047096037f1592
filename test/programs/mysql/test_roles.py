import unittest
from unittest import mock

from cdk8s_patterns.mysql import healing
from cdk8s_patterns.mysql.member import roles
from mysql.test_healing import EMPTY, ERROR, NO_QUORUM, PRIMARY, RECOVERING, online


class Role(unittest.TestCase):
    def test_role_label_requires_a_member_with_a_majority(self):
        for title, answer, role in [
            ('a primary', PRIMARY, 'primary'), ('a secondary', online(), 'replica'), ('without a quorum', NO_QUORUM, None),
            ('recovering', RECOVERING, None), ('expelled', ERROR, None), ('not in a group', EMPTY, None), ('no response', None, None),
        ]:
            with self.subTest(title):
                self.assertEqual(role, roles.role(answer))
                self.assertEqual(role is not None, bool(answer) and healing.is_online(answer))


class MayTakeLabel(unittest.TestCase):
    def test_member_with_the_newer_view_takes_the_primary_label(self):
        for title, view, holder, is_primary, taken in [
            ('a new primary takes the label', '17:5', '17:4', True, True),
            ('a frozen old primary that resumes does not', '17:4', '17:5', True, False),
            ('even if the holder does not respond', '17:4', '17:5', None, False),
            ('views are compared as numbers', '17:10', '17:9', True, True),
            ('same view, after a switchover', '17:4', '17:4', False, True),
            ('same view, and the holder is still the primary', '17:4', '17:4', True, False),
            ('same view, and the holder is gone', '17:4', '17:4', None, True),
            ('a group that was restarted', '18:1', '17:9', None, True),
            ('restarted by a server whose clock is behind', '16:1', '17:9', False, True),
            ('a holder of another bootstrap that is still the primary', '16:1', '17:9', True, False),
            ('a label without a view', '17:4', '', None, True),
            ('a label without a view, and the holder is the primary', '17:4', '', True, False),
        ]:
            with self.subTest(title):
                self.assertEqual(taken, roles.may_take(view, holder, lambda is_primary=is_primary: is_primary))

    def test_holder_is_queried_only_if_the_views_do_not_decide(self):
        is_primary = mock.Mock()
        roles.may_take('17:5', '17:4', is_primary)
        is_primary.assert_not_called()
