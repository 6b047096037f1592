import contextlib
import io
import unittest

from cdk8s_patterns.mysql.member import scheduled_events as events


def event(status=events.INHERITED, **changes):
    return {'db': 'shop', 'name': 'tick', 'altered': 7, 'status': status, 'definer': 'shop@%', 'charset': 'latin1', 'collation': 'latin1_bin',
            **changes}


def reconcile(local, recorded, peers=()):
    """Returns the statements, and the events whose status is unknown."""
    executed, subject = [], events.ScheduledEvents()
    subject.query = {events.EVENTS: local, events.EXISTS: bool(local), events.RECORDS: recorded}.get
    subject.execute, subject.of_peers = executed.append, lambda: events.statuses(peers)
    with contextlib.redirect_stdout(io.StringIO()):
        unknown = subject.reconcile()
    return ''.join(executed), unknown


class ScheduledEventsOfThePrimary(unittest.TestCase):
    def test_cause_no_write_if_there_are_none_or_all_are_recorded(self):
        for both in ([], [event('ENABLED')]):
            self.assertEqual(('', []), reconcile(both, both))

    def test_are_recorded_when_they_change(self):
        executed, _ = reconcile([event('DISABLED')], [event('ENABLED'), event('ENABLED', name='dropped')])
        self.assertRegex(executed, r"^begin;delete [^;]* name = 'dropped';replace [^;]*\('shop', 'tick', 7, 'DISABLED'\);commit[^;]*;$")

    def test_are_enabled_only_if_their_current_version_was_enabled(self):
        for title, recorded, peers, enabled, unknown in [
            ('enabled', [event('ENABLED')], [], True, []),
            ('disabled', [event('DISABLED')], [event('ENABLED')], False, []),
            ('changed after the record', [event('ENABLED', altered=6)], [event()], False, ['`shop`.`tick`']),
            ('enabled on the old primary', [], [event('ENABLED'), event()], True, []),
            ('disabled on the old primary', [event('ENABLED', altered=6)], [event('DISABLED')], False, []),
        ]:
            with self.subTest(title):
                executed, names = reconcile([event()], recorded, peers)
                self.assertEqual((enabled, unknown), (' enable;' in executed, names))

    def test_keep_their_definer_and_character_set_whatever_their_names(self):
        self.assertEqual("set character_set_client = 'latin1', collation_connection = 'latin1_bin'; "
                         "alter definer = 'o''b@c'@'%' event `shop`.`a``; b` enable; set names utf8mb4;",
                         events.enable(event(name='a`; b', definer="o'b@c@%")))
