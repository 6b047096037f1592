"""A last primary whose volume is an old copy."""
import json
import shutil
import unittest
from typing import Optional
from unittest import mock

from cdk8s_patterns.postgresql import patroni_state
from cdk8s_patterns.postgresql.member import outdated_volume
from postgresql.import_servers import PROGRAMS, Server

CHECKS = 3
OWN_END = 100


class Store(patroni_state.Store):
    def __init__(self, **changes: dict) -> None:
        super().__init__('shop', 'orders')
        self.stored = {'leader': {'optime': '900'}, 'config': {}, 'sync': {'leader': 'orders-0'}, **changes}

    def annotations(self, suffix: str) -> dict:
        return self.stored[suffix]


def reason(store: Store, *others: Optional[int], is_accepted: bool = False) -> Optional[str]:
    """Returns what orders-0 reports after some checks, or None if it starts without a report."""
    positions = {'orders-%d' % (number + 1): end for number, end in enumerate(others)}
    with mock.patch.multiple(outdated_volume, has_wal=lambda _, end: end <= OWN_END, system_identifier=lambda _: '7',
                             other_positions=lambda *_: positions, ACCEPTED=__file__ if is_accepted else ''), \
            mock.patch.object(outdated_volume.signals, 'pause', side_effect=[None] * CHECKS), \
            mock.patch.object(outdated_volume.member_report, 'report') as report:
        try:
            outdated_volume.hold(store, 'orders-0', 'data')
        except StopIteration:
            return report.call_args.args[1]
        return report.call_args and report.call_args.args[0]


class Decision(unittest.TestCase):
    def test_waits_while_another_member_may_have_the_later_writes(self) -> None:
        asynchronous = Store(sync={}, config={patroni_state.LAST_PRIMARY: 'orders-0'})
        for store in (Store(), asynchronous):
            self.assertRegex(reason(store, OWN_END, None), 'start orders-1 and orders-2.*exec orders-0 -- touch')
            self.assertIn('--candidate orders-2', reason(store, 0, 900))

    def test_starts_if_no_member_has_them(self) -> None:
        for others in ((), (OWN_END, 50), (0, 0)):
            self.assertIsNone(reason(Store(), *others))

    def test_does_not_trust_the_position_of_a_member_that_still_replays(self) -> None:
        self.assertIn('start', outdated_volume.advice(Store(), 'data', {'orders-1': 60}, {'orders-1': 50}))

    def test_starts_when_the_user_accepts_the_copy(self) -> None:
        self.assertIsNone(reason(Store(), 900, 900, is_accepted=True))

    def test_starts_alone_unless_it_lacks_what_it_has_published(self) -> None:
        promoting = {'history': json.dumps([[1, 0, patroni_state.PROMOTING]]), patroni_state.LAST_PRIMARY: 'orders-0'}
        for changes in ({'leader': {'optime': str(OWN_END)}}, {'leader': {}}, {'sync': {'leader': 'orders-1'}},
                        {'config': promoting}, {'config': {'config': '{"standby_cluster": {"restore_command": "x"}}'}}):
            self.assertIsNone(reason(Store(**changes), None, None), changes)


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class RealWal(unittest.TestCase):
    def test_a_volume_has_each_flushed_position_and_its_copy_no_later_one(self) -> None:
        server = Server(self.addCleanup, PROGRAMS, 'autovacuum = off')
        rows, switch = 'insert into numbers select generate_series(1, 300);', 'select pg_switch_wal();'

        def after(statements: str) -> int:
            return int(server.sql('postgres', statements + "select pg_current_wal_flush_lsn() - '0/0'").split()[-1])

        # leaves recycled segments with the names of future ones
        early = [after('create table numbers (n int);'), after((rows + switch) * 3 + 'checkpoint;' + rows)]
        copy = shutil.copytree(server.data, str(server.folder / 'copy'))
        late = [after(rows), after(switch + rows), after(switch)]
        server.control('stop')
        self.assertEqual([True] * 5, [outdated_volume.has_wal(server.data, end) for end in early + late])
        self.assertEqual([True] * 2 + [False] * 3, [outdated_volume.has_wal(copy, end) for end in early + late])
