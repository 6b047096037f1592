"""A promotion between a WAL switch and the end of its segment must leave no hole in the archive."""
import contextlib
import os
import select
import shutil
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.backup.member import pgbackrest_push

PROGRAMS = os.environ.get('POSTGRES_PROGRAMS', '')


def uploads_for(path):
    """Returns the files that `archive_command` uploads for one, in their order."""
    names = ('upload', 'upload_history', 'Repository', 'stanza_of', 'system_identifier', 'archive_permit')
    with mock.patch.multiple(pgbackrest_push, **dict.fromkeys(names, mock.DEFAULT)) as mocks:
        pgbackrest_push.push(str(path))
    return [Path(call.args[1]) for call in mocks['upload'].call_args_list]


class Predecessor(unittest.TestCase):
    def uploads(self, name, history, *files, mebibytes=16):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, 'archive_status').mkdir()
            for file in (name, *files):
                Path(folder, file).touch()
            os.truncate(Path(folder, name), mebibytes << 20)
            Path(folder, name[:8] + '.history').write_text(history)
            return [path.name for path in uploads_for(Path(folder, name))]

    def test_is_uploaded_first_if_its_timeline_ends_with_it(self):
        for name, history, previous, mebibytes in (
            ('000000060000000000000014', '4\t0/130000A0\tx\n\n5\t0/14000000\tx\n', '000000050000000000000013', 16),
            ('0000000C0000000000000014', '10\t0/14000000\tx\n\n11\t0/14000100\tx\n', '0000000A0000000000000013', 16),
            ('000000020000000300000000', '1\t3/0\tx\n', '0000000100000002000000FF', 16),
            ('000000020000000300000000', '1\t3/0\tx\n', '00000001000000020000003F', 64),
        ):
            self.assertEqual([previous, name], self.uploads(name, history, previous, mebibytes=mebibytes))

    def test_is_left_alone_otherwise(self):
        segment, previous = '000000020000000000000014', '000000010000000000000013'
        for name, end, files in (
            (segment, '0/14000000', []), (segment, '0/14000000', [previous, 'archive_status/%s.done' % previous]),
            (segment, '0/130000A0', [previous]), (segment, '0/140000A0', [previous]),
            ('00000002.history', '0/14000000', [previous]), (segment + '.00000028.backup', '0/14000000', [previous]),
        ):
            self.assertEqual([name], self.uploads(name, '1\t%s\tx\n' % end, *files))


def run(program, *arguments):
    return subprocess.run([os.path.join(PROGRAMS, program), *map(str, arguments)], capture_output=True, text=True, check=True).stdout.strip()


def sql(data, text):
    return run('psql', '-XAtq', '-h', data, '-d', 'postgres', '-c', text)


def relay(listener, primary, limit):
    """Relays one connection, and closes it after `limit` bytes."""
    with listener, listener.accept()[0] as client, socket.socket(socket.AF_UNIX) as server, contextlib.suppress(OSError):
        server.connect(str(primary / '.s.PGSQL.5432'))
        while limit > 0:
            source = select.select([client, server], [], [])[0][0]
            data = source.recv(65536)
            (server if source is client else client).sendall(data)
            limit -= len(data) or limit


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class RealServers(unittest.TestCase):
    def start(self, data, settings='', signal=None):
        if signal:
            (data / (signal + '.signal')).touch()
            (data / '.s.PGSQL.5432.lock').unlink()
        (data / 'postgresql.auto.conf').write_text(settings)
        run('pg_ctl', 'start', '-D', data, '-l', data / 'log', '-o', "-F -h '' -c wal_keep_size=128MB -k %s" % data)
        self.addCleanup(run, 'pg_ctl', 'stop', '-D', data, '-m', 'immediate')

    def await_true(self, data, condition):
        until = time.monotonic() + 30
        while sql(data, 'select ' + condition) != 't':
            self.assertLess(time.monotonic(), until, condition)
            time.sleep(0.1)

    def test_a_recovery_has_the_rows_of_both_timelines(self):
        folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, folder)
        primary, standby, backup = (folder / name for name in ('primary', 'standby', 'backup'))
        run('initdb', '-N', '-D', primary)
        self.start(primary)
        run('pg_basebackup', '-N', '-c', 'fast', '-h', primary, '-D', standby)
        shutil.copytree(standby, backup)
        sql(primary, 'create table steps as select 1 as step')
        switch = sql(primary, 'select pg_switch_wal()')

        listener = socket.create_server(str(folder / '.s.PGSQL.5432'), family=socket.AF_UNIX)
        threading.Thread(target=relay, args=(listener, primary, 4 << 20), daemon=True).start()
        self.start(standby, "archive_mode = always\nprimary_conninfo = 'host=%s'" % folder, 'standby')
        self.await_true(standby, "pg_last_wal_replay_lsn() >= '%s'" % switch)
        sql(standby, 'select pg_promote()')
        sql(standby, 'insert into steps values (2)')
        sql(standby, 'select pg_switch_wal()')
        for status in sorted(standby.glob('pg_wal/archive_status/*.ready')):
            for path in uploads_for(standby / 'pg_wal' / status.stem):
                shutil.copy(path, folder)

        self.start(backup, "restore_command = 'cp %s/%%f %%p'" % folder, 'recovery')
        self.await_true(backup, 'not pg_is_in_recovery()')
        self.assertEqual('1\n2', sql(backup, 'table steps'))
