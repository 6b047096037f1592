import contextlib
import io
import os
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.mysql import bootstrap_marker, group
from cdk8s_patterns.mysql.member import shutdown
from mysql import entered
from mysql.test_healing import GROUP, answer

SET = GROUP + ':1-9'


class Shutdown(unittest.TestCase):
    def setUp(self):
        self.volume = entered(self, tempfile.TemporaryDirectory())
        self.record, self.calls, self.failures, self.exists = os.path.join(self.volume, 'ended'), [], 0, True
        for where, name, what in [
            (shutdown, 'RECORDED', self.record), (shutdown, 'BEGUN', os.path.join(self.volume, 'ending')), (shutdown, 'PAUSE_SECONDS', 0),
            (shutdown.signals, 'pause', lambda _: None),
            (kube_api, 'read', lambda _: 'default'), (kube_api, 'call', self.call),
            (bootstrap_marker, 'find', lambda path: {'metadata': {'resourceVersion': '7'}} if self.exists else None),
        ]:
            entered(self, mock.patch.object(where, name, what))
        self.printed = entered(self, contextlib.redirect_stdout(io.StringIO()))

    def call(self, verb, path, body, content_type):
        self.calls.append(('recorded on the volume' if os.path.exists(self.record) else 'not recorded', body['data']))
        if self.failures:
            self.failures -= 1
            raise OSError('away')

    def test_begins_once_for_all_programs(self):
        self.assertFalse(shutdown.begun())
        shutdown.begin()
        shutdown.begin()
        self.assertTrue(shutdown.begun())

    def executed(self, mine):
        with mock.patch.object(group, 'leave'), mock.patch.object(group, 'query_status', lambda: mine):
            return shutdown.leave()

    def test_reports_the_transactions_that_were_executed_and_received(self):
        self.assertEqual(SET, self.executed(answer(upto=9, read_only=True)))
        self.assertEqual(SET + ',' + GROUP + ':10-12', self.executed(answer(upto=9, received=GROUP + ':10-12', read_only=True)))

    def test_reports_nothing_if_transactions_may_still_be_added(self):
        for title, mine in [
            ('the server does not respond', None),
            ('it is still in the group', answer('ONLINE', 9, read_only=True)),
            ('it was expelled', answer('ERROR', 9, read_only=True)),
            ('it accepts writes', answer(upto=9, read_only=False)),
            ('its clone is incomplete', answer(upto=9, read_only=True, partial_clone=True)),
            ('it is empty', answer(read_only=True)),
        ]:
            with self.subTest(title):
                self.assertIsNone(self.executed(mine))

    def test_reports_nothing_if_it_cannot_leave_the_group(self):
        with mock.patch.object(group, 'leave', side_effect=OSError('no response within 10 s')):
            self.assertIsNone(shutdown.leave())

    def test_records_the_transactions_on_the_volume_first(self):
        shutdown.write_record('shop-0', SET)
        self.assertEqual([('recorded on the volume', {'ended-shop-0': SET})], self.calls)

    def test_gives_up_if_the_api_server_does_not_accept_the_record(self):
        self.failures = 99
        shutdown.write_record('shop-0', SET)
        self.assertEqual(shutdown.TRIES, len(self.calls))
        self.assertIn('cannot write the shutdown record: away', self.printed.getvalue())

    def test_removes_the_record_before_the_server_starts_again(self):
        shutdown.write_record('shop-0', SET)
        self.calls.clear()
        self.failures = 2
        shutdown.remove_record('shop-0', self.volume)
        self.assertEqual([('recorded on the volume', {'ended-shop-0': None})] * 3, self.calls)
        self.assertFalse(os.path.exists(self.record))

    def test_sends_no_request_if_there_is_no_record(self):
        shutdown.remove_record('shop-0', self.volume)
        self.assertEqual([], self.calls)

    def test_removes_the_record_of_a_member_whose_volume_was_lost(self):
        shutdown.remove_record('shop-0', os.path.join(self.volume, 'mysql'))
        self.assertEqual([('not recorded', {'ended-shop-0': None})], self.calls)

    def test_removes_no_record_without_a_bootstrap_marker(self):
        self.exists = False
        shutdown.remove_record('shop-0', os.path.join(self.volume, 'mysql'))
        self.assertEqual([], self.calls)
