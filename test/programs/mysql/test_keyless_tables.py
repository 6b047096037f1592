import json
import unittest
from unittest import mock

from cdk8s_patterns.mysql.controller import engine, keyless_tables

FOUND = json.dumps([['shop', 'a`%s', True], ['shop', 'filled', True], ['shop', 'partitioned', False]])


def query(text: str) -> str:
    return FOUND if 'information_schema' in text else str(int('`filled`' in text))


class TablesWithoutAKey(unittest.TestCase):
    def observed(self, adds_keys: bool = True, leader: object = 'shop-0', server: object = query) -> tuple:
        """Returns the last step of the reconcile loop, and the problems."""
        hooks = engine.Engine('ns')
        hooks.want, hooks.leader, hooks.as_provisioner = {'addsKeys': adds_keys, 'bootstrapSettings': {}}, leader, server
        with mock.patch.object(engine, 'provisionable', return_value=[{'name': 'shop'}]):
            seen = {'pods': {}, 'members': {}, 'leader': None, 'rejecting': [], **hooks.keyless_tables(), 'unchecked': hooks.unchecked}
        problems = hooks.problems(hooks.want, seen)
        return hooks.finish(hooks.want, seen), [(one.message.partition('add one to ')[2], one.holds_rollout) for one in problems]

    def test_get_one_if_they_are_empty_and_are_reported_otherwise(self) -> None:
        self.assertEqual((('add_keys', ['`shop`.`a``%s`']), [('`shop`.`filled`, `shop`.`partitioned`', False)]), self.observed())

    def test_are_unchanged_if_the_user_has_decided_or_no_primary_responds(self) -> None:
        for state in ({'adds_keys': False}, {'leader': None}):
            self.assertEqual((None, []), self.observed(**state), state)

    def test_are_a_reason_to_wait_if_the_search_fails(self) -> None:
        self.assertEqual((('wait', 'can\'t check the primary keys: locked'), []), self.observed(server=mock.Mock(side_effect=OSError('locked'))))

    def test_get_one_although_another_table_is_locked(self) -> None:
        server = mock.Mock(side_effect=[OSError('ERROR 1205'), '1'])
        self.assertRaisesRegex(OSError, 'a: ERROR 1205', keyless_tables.KeylessTables().add_keys, server, ['a', 'b'])
        self.assertIn('alter table b add column my_row_id', server.call_args[0][0])

    def test_are_not_altered_by_the_outdated_result_of_a_slow_search(self) -> None:
        tables, server = keyless_tables.KeylessTables(), mock.Mock()
        with mock.patch('time.monotonic', side_effect=[0, 1, 1, 50]):
            tables.search(query, ['shop'])
            tables.search(server, ['shop'])
        self.assertEqual(([], 2, 0), (tables.empty, len(tables.others), server.call_count))
