import re
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.mysql.member import metrics, server_metrics
from mysql import entered
from mysql.test_healing import NO_QUORUM, OUT, PRIMARY, online

QUEUES = {'mysql_group_certification_queue': 2, 'mysql_group_applier_queue': 30, 'mysql_group_conflicts_total': 0}
STATUS = {'mysql_global_status_threads_connected': '12', 'mysql_global_status_uptime': '86400', 'mysql_global_variables_max_connections': 130}
COUNTS = [QUEUES, STATUS]
LINE = re.compile(r'# HELP [a-z_]+ [^\n]+|# TYPE [a-z_]+ (gauge|counter)|[a-z_]+({[a-z]+="[A-Z]*"(,[a-z]+="[A-Z]*")*})? [0-9]+')


def samples(mine, counts=()):
    return [line for line in metrics.text(mine, counts).splitlines() if not line.startswith('#')]


class MetricsText(unittest.TestCase):
    def test_reports_the_metrics_of_a_primary(self):
        self.assertEqual([
            'mysql_up 1', 'mysql_group_primary 1', 'mysql_group_online 1', 'mysql_group_members_online 3',
            'mysql_group_member_state{state="ONLINE",role="PRIMARY"} 1', 'mysql_group_certification_queue 2', 'mysql_group_applier_queue 30',
            'mysql_group_conflicts_total 0', 'mysql_global_status_threads_connected 12', 'mysql_global_status_uptime 86400',
            'mysql_global_variables_max_connections 130',
        ], samples(PRIMARY, COUNTS))

    def test_reports_only_group_metrics_before_the_first_query_of_server_status(self):
        self.assertEqual(['mysql_up 1', 'mysql_group_primary 0', 'mysql_group_online 1', 'mysql_group_members_online 3',
                          'mysql_group_member_state{state="ONLINE",role="SECONDARY"} 1'], samples(online()))

    def test_member_without_a_quorum_is_not_reported_as_online(self):
        self.assertEqual(['mysql_up 1', 'mysql_group_primary 0', 'mysql_group_online 0'], samples(NO_QUORUM)[:3])

    def test_member_outside_the_group_has_no_queue_metrics(self):
        found = samples(OUT, [STATUS])
        self.assertIn('mysql_group_member_state{state="OFFLINE",role=""} 1', found)
        self.assertFalse([line for line in found if 'queue' in line or 'conflicts' in line])
        self.assertIn('mysql_global_status_uptime 86400', found)

    def test_unreachable_server_is_reported_as_down(self):
        self.assertEqual(['mysql_up 0', 'mysql_group_primary 0', 'mysql_group_online 0'], samples(None, COUNTS))

    def test_follows_the_prometheus_text_format(self):
        for mine in (PRIMARY, OUT, None):
            text = metrics.text(mine, COUNTS)
            self.assertTrue(text.endswith('\n'))
            self.assertEqual([], [line for line in text.splitlines() if not LINE.fullmatch(line)])


class Connections(unittest.TestCase):
    def connection(self, timeout, *lines):
        connection = server_metrics.Connection(timeout)
        self.session = connection.session = mock.Mock(process=None, line=mock.Mock(side_effect=lines))
        return connection

    def test_stay_open(self):
        self.assertEqual([], self.connection(server_metrics.LONG_SECONDS, '0', 'NULL').rows('query'))
        self.session.end.assert_not_called()

    def test_return_the_connection_of_administrators_after_a_short_query(self):
        self.assertEqual([{'a': 1}], self.connection(server_metrics.SHORT_SECONDS, '1', '[{"a": 1}]').rows('query'))
        self.session.end.assert_called_once()

    def test_run_no_long_query_on_the_connection_of_administrators(self):
        self.assertRaisesRegex(OSError, 'max_connections is exhausted', self.connection(server_metrics.LONG_SECONDS, '1').rows, 'query')
        self.session.end.assert_called_once()


class Sizes(unittest.TestCase):
    def test_are_those_of_the_files(self):
        data = entered(self, tempfile.TemporaryDirectory())
        files = {'a@002db/t.ibd': 1, 'a@002db/u.ibd': 2, '#innodb_redo/r': 4, 'binlog.000001': 8, 'binlog.index': 16, 'undo_001': 32}
        for name, size in files.items():
            Path(data, name).parent.mkdir(exist_ok=True)
            Path(data, name).write_bytes(bytes(size))
        self.assertEqual([{'schema': 'a-b', 'mysql_database_size_bytes': 3}, {'mysql_binlog_size_bytes': 8, 'mysql_innodb_undo_size_bytes': 32}],
                         server_metrics.sizes(data))

    def test_are_zero_for_a_dropped_database(self):
        self.assertEqual(0, server_metrics.size(entered(self, tempfile.TemporaryDirectory()) + '/dropped'))
