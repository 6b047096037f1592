"""The limit of retained WAL, and copies that stall, on real servers. POSTGRES_PROGRAMS as in test_real_server.py."""
import contextlib
import io
import json
import os
import signal
import threading
import time
import types
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.controller import primary_state, retained_wal
from cdk8s_patterns.postgresql.member import base_backup, leader_lock, system_passwords, wal_limit
from postgresql.import_servers import PASSWORD, PROGRAMS, Server
from postgresql.situations import cluster, want

MEBIBYTE = 1 << 20


def until(condition):
    for _ in range(600):
        found = condition()
        if found:
            return found
        time.sleep(0.1)
    raise AssertionError('the condition in line %d does not occur' % condition.__code__.co_firstlineno)


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class WithServer(unittest.TestCase):
    def setUp(self):
        self.server = Server(self.addCleanup, PROGRAMS, 'wal_sender_timeout = 1s')
        self.stack = contextlib.ExitStack()
        self.addCleanup(self.stack.close)
        self.stack.enter_context(mock.patch.dict(os.environ, PGPORT=self.server.port, PGPASSWORD=PASSWORD))
        self.stack.enter_context(contextlib.redirect_stdout(io.StringIO()))

    def patch(self, target, name, value):
        self.stack.enter_context(mock.patch.object(target, name, value))

    def sql(self, text):
        return self.server.sql('postgres', text)


class RetainedWal(WithServer):
    def setUp(self):
        super().setUp()
        # as Patroni arranges the files
        self.config = Path(self.server.data, 'postgresql.conf')
        self.config.rename(self.config.with_name(wal_limit.BASE))
        self.config.write_text("include '%s'\n" % wal_limit.BASE)
        self.patch(wal_limit, 'FILE', str(self.server.folder / 'limit.conf'))
        sql = system_passwords.local_sql(PROGRAMS + '/psql', str(self.server.folder))
        self.limit = wal_limit.WalLimit('shop', 'orders-0', self.server.data, sql)

    def poll(self, claim, total=100000, free=100000):
        """Returns the server's limit. Without a claim, the API server is down."""
        response = {'status': {'capacity': {'storage': claim}}} if claim else OSError('timed out')
        self.patch(wal_limit.kube_api, 'call', mock.Mock(side_effect=[response]))
        self.patch(wal_limit.shutil, 'disk_usage', lambda _: types.SimpleNamespace(total=total * MEBIBYTE, free=free * MEBIBYTE))
        self.limit.due = 0
        self.limit.poll()
        return self.sql('show max_slot_wal_keep_size')

    def write_segments(self, count):
        self.sql("select pg_logical_emit_message(false, '', ''), pg_switch_wal() from generate_series(1, %d); checkpoint" % count)

    def test_the_limit_follows_the_smaller_of_the_claim_and_the_file_system(self):
        self.assertEqual('1GB', self.poll(None, total=2048))
        self.assertEqual('512MB', self.poll('1Gi'))
        self.assertEqual('512MB', self.poll(None))
        self.assertEqual('512MB', self.poll('4Gi', total=1024))
        self.assertEqual('2GB', self.poll('4Gi', total=4096))

    def test_the_limit_fits_beside_the_data(self):
        self.assertEqual('750MB', self.poll('10Gi', free=1000 - 16))
        self.assertEqual('512MB', self.poll('10Gi', free=0))

    def test_an_idle_server_gets_no_connection(self):
        self.sql("select pg_create_physical_replication_slot('orders_1', true)")
        self.poll('1Gi')
        self.patch(self.limit, 'sql', mock.Mock())
        self.poll('1Gi')
        self.limit.sql.assert_not_called()

    def test_a_setting_of_the_user_has_precedence(self):
        self.config.write_text(self.config.read_text() + "max_slot_wal_keep_size = '7GB'\n")
        self.assertEqual('7GB', self.poll('1Gi'))

    def test_a_copy_of_the_data_starts_without_the_file_of_the_limit(self):
        self.poll('1Gi')
        os.unlink(wal_limit.FILE)
        self.server.control('restart')
        self.assertEqual('-1', self.sql('show max_slot_wal_keep_size'))

    def test_wal_for_an_absent_member_is_reported_and_then_removed_with_its_slot(self):
        self.poll('320Mi')
        self.sql("select pg_create_physical_replication_slot(name, true) from unnest('{orders_1,barman}'::name[]) name")
        needed = Path(self.server.data, 'pg_wal', self.sql('select pg_walfile_name(pg_current_wal_lsn())'))
        self.write_segments(9)
        seen = cluster(retained=json.loads(self.sql(primary_state.PRIMARY_STATE))['retained'])
        self.assertEqual(['the members retain at least 128 MiB of WAL for orders-1: beyond 160 MiB (max_slot_wal_keep_size) it is removed, '
                          'and orders-1 is copied again'], [problem.message for problem in retained_wal.problems(want(), seen)])
        self.assertTrue(needed.exists())

        self.sql("select pg_create_physical_replication_slot('orders_2', true); checkpoint")
        self.poll('320Mi')
        self.write_segments(3)
        self.assertFalse(needed.exists())
        self.poll('320Mi')
        self.assertEqual(['barman|lost', 'orders_2|reserved'], self.sql('select slot_name, wal_status from pg_replication_slots order by 1').split())


class StalledCopy(WithServer):
    def start_and_stall(self):
        self.patch(base_backup, 'OPTIONS', [*base_backup.OPTIONS, '--max-rate=8M', '--no-sync'])
        self.patch(base_backup, 'CHECK_SECONDS', 0.1)
        self.obsolete = threading.Event()
        pool = self.stack.enter_context(ThreadPoolExecutor())
        self.stack.callback(self.obsolete.set)
        self.target = str(self.server.folder / 'copy')
        processes = []

        def start(*arguments, popen=base_backup.subprocess.Popen, **options):
            processes.append(popen(*arguments, **options, stderr=base_backup.subprocess.DEVNULL))
            return processes[0]
        with mock.patch.object(base_backup.subprocess, 'Popen', start):
            self.copy = pool.submit(base_backup.copy, PROGRAMS, self.target, 'host=127.0.0.1 user=postgres', self.obsolete.is_set)
            self.group = until(lambda: processes)[0].pid
        until(lambda: self.sql("select 1 from pg_stat_replication where state = 'streaming'"))
        os.killpg(self.group, signal.SIGSTOP)

    def survives_a_stall(self):
        self.start_and_stall()
        time.sleep(3)
        os.killpg(self.group, signal.SIGCONT)
        return self.copy.result(60)

    def test_outlasts_the_timeout_of_replication(self):
        self.assertTrue(self.survives_a_stall())
        self.server.run('pg_verifybackup', self.target)

    def test_would_fail_without_its_own_timeouts(self):
        self.patch(base_backup, 'TIMEOUTS', '')
        self.assertFalse(self.survives_a_stall())

    def test_ends_with_all_its_processes_when_the_source_has_a_successor(self):
        self.start_and_stall()
        self.obsolete.set()
        self.assertFalse(self.copy.result(10))
        until(lambda: self.sql('select count(*) from pg_stat_replication') == '0')

    def test_does_not_hold_a_switchover_and_fails_when_the_source_is_gone(self):
        self.start_and_stall()
        receivers = json.loads(self.sql('select json_agg(r) from (select application_name from pg_stat_replication) r'))
        leader_lock.disconnect_consumers(types.SimpleNamespace(programs=PROGRAMS, folder=self.server.folder), {'replication': receivers})
        self.server.run('pg_ctl', 'stop', '-m', 'fast', '-t', '10', '-D', self.server.data)
        os.killpg(self.group, signal.SIGCONT)
        self.assertFalse(self.copy.result(10))


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class ForcedStop(unittest.TestCase):
    def test_does_not_wait_for_an_unreachable_store_and_keeps_the_rows(self):
        server = Server(self.addCleanup, PROGRAMS, 'archive_mode = on', "archive_command = 'sleep 60'")
        server.sql('postgres', 'create table orders as select 1 as id')
        started = time.monotonic()

        leader_lock.stop(PROGRAMS, server.data, leader_lock.FORCED_STOP_SECONDS)

        self.assertLess(time.monotonic() - started, 15)
        self.assertIsNone(leader_lock.postmaster(server.data))
        server.control('start')
        self.assertEqual('1', server.sql('postgres', 'select id from orders'))
