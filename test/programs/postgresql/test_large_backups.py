"""Outages, resumed restores, queues of WAL, long archives and many tables."""
import contextlib
import io
import os
import subprocess
import tracemalloc
import unittest
from pathlib import Path
from unittest import mock

from cdk8s_patterns.postgresql.backup import archive_get, outage, prefetch, recovery, repository, wal_archive
from cdk8s_patterns.postgresql.backup.job import amcheck
from cdk8s_patterns.postgresql.backup.member import pgbackrest_push
from postgresql.archives import backup_at, major_with, segment
from postgresql.test_archive_after_promotion import PROGRAMS, run, sql
from postgresql.test_pgbackrest import S3, WithKeys


class WithRepository(WithKeys):
    def setUp(self):
        super().setUp()
        self.enter(contextlib.redirect_stdout(io.StringIO()))
        self.enter(mock.patch.object(repository, 'config', lambda: {'backup': {'location': {**S3, **self.keys}}}))
        self.repository = repository.Repository('backup', 'pg')
        self.now = 0
        self.enter(mock.patch.object(outage, 'time', mock.Mock(monotonic=lambda: self.now, sleep=self.pass_time)))

    def pass_time(self, seconds):
        self.now += seconds

    def calls(self, *codes):
        results = [subprocess.CompletedProcess([], code, '', 'ERROR: [503] Slow Down') for code in codes]
        return mock.patch.object(repository.Repository, 'call', side_effect=results)

    def program(self, name, script):
        Path(self.folder, name).write_text('#!/bin/sh\n' + script)
        Path(self.folder, name).chmod(0o700)
        self.enter(mock.patch.dict(os.environ, PATH=self.folder + ':' + os.environ['PATH']))


class Outage(WithRepository):
    def test_is_awaited_unlike_other_failures_even_if_lists_work(self):
        self.repository.all_stanzas = list
        for code, message, seconds in (
            (101, 'raised from local-1 protocol: [503] Service Unavailable', 360),
            (39, 'HTTP request failed with 429 (Too Many Requests)', 360),
            (49, "unable to connect to 's3.example:443': [111] Connection refused", 360),
            (49, "unable to connect to 'orders-1:8432': [111] Connection refused", 0),
            (39, 'HTTP request failed with 403 (Forbidden)', 0),
            (64, 'unable to write: [28] No space left on device', 0),
            (29, 'unexpected eof in compressed data', 0),
            (26, 'actual checksum does not match', 0),
        ):
            self.now = 0
            error = self.repository.error(subprocess.CompletedProcess([], code, '', 'ERROR: [%03d]: %s' % (code, message)))
            self.assertRaises(OSError, outage.outlast, self.repository, mock.Mock(side_effect=error))
            self.assertEqual(seconds, self.now, message)

    def test_may_come_again_in_a_long_transfer_but_not_for_ever(self):
        durations = [3600, 100, 100, 100] * 3

        def attempt():
            if durations:
                self.pass_time(durations.pop(0))
                raise repository.Unavailable('down')
            return 'done'
        self.assertEqual('done', outage.outlast(self.repository, attempt))
        durations += [3600] * 5
        self.assertRaises(repository.Unavailable, outage.outlast, self.repository, attempt)

    def test_in_the_middle_of_a_list_is_no_end_of_the_archive(self):
        self.program('pgbackrest', 'echo first; echo "ERROR: [101]: [503] Slow Down" >&2; exit 101')
        self.assertRaises(repository.Unavailable, wal_archive.Archive.read, self.repository, major_with())


class Restore(WithRepository):
    def test_resumes_what_pgbackrest_recognises_and_starts_again_otherwise(self):
        for mark, resumes in (('backup.manifest', True), ('PG_VERSION', True), ('other', False)):
            data = Path(self.folder, mark)
            data.mkdir()
            (data / mark).touch()
            (data / 'postmaster.pid').touch()
            with self.calls(101, 0) as call:
                recovery.restore_files(self.repository, str(data), backup_at(1))
            self.assertEqual([resumes] * 2, ['--delta' in one.args for one in call.call_args_list])
            self.assertEqual((resumes, False), ((data / mark).exists(), (data / 'postmaster.pid').exists()))

    def test_takes_no_error_for_the_end_of_the_archive(self):
        self.program('python3', 'exit 255')
        command = recovery.restore_command(self.repository, self.folder).replace('%f', 'segment').replace('%p', 'taken')
        for script, expected in (('exit 0', 0), ('exit 1', 1), ('exit 103', 255), ('kill -9 $$', 255)):
            self.program('pgbackrest', script)
            self.assertEqual(expected, subprocess.run(command, shell=True, cwd=self.folder, capture_output=True).returncode)
        self.enqueue()
        self.assertEqual(0, subprocess.call(command, shell=True, cwd=self.folder))
        self.assertEqual('WAL', Path(self.folder, 'taken').read_text())

    def enqueue(self):
        queue = self.folder / prefetch.queue(self.repository)
        queue.mkdir(parents=True)
        (queue / 'segment').write_text('WAL')

    def test_of_a_standby_uses_the_queue_of_its_current_path_only(self):
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.folder)
        os.mkdir('pg_wal')
        self.enqueue()
        with mock.patch.dict(self.keys, path='other'), self.calls(101, 1):
            self.assertEqual(1, archive_get.main('backup', 'segment', archive_get.REPLAYED, 'standby', 'pg'))
        with self.calls():
            self.assertEqual(0, archive_get.main('backup', 'segment', archive_get.REPLAYED, 'standby'))

    def test_prefetches_only_with_room_on_the_volume(self):
        for free, expected in ((200 << 20, False), (4 << 30, True)):
            with mock.patch('shutil.disk_usage', return_value=mock.Mock(free=free)):
                self.assertEqual(expected, '--archive-async' in prefetch.options(self.repository, self.folder))

    def test_reports_the_replayed_segment_and_time(self):
        log = Path(self.folder, 'log')
        log.touch()
        self.assertEqual('replaying WAL', recovery.replay_progress(log, None))
        log.write_text('DETAIL:  Last completed transaction was at log time 2026-01-02 03:04:05.6+00.\n'
                       + ''.join('LOG:  restored log file "%s" from archive\n' % segment(1, number) for number in (1, 2)))
        self.assertEqual('replaying WAL, at %s, past 2026-01-02 03:04:05.6+00, up to last' % segment(1, 2), recovery.replay_progress(log, 'last'))


class Backlog(WithRepository):
    def test_is_uploaded_in_parallel_and_one_by_one_after_an_error(self):
        self.enter(mock.patch.multiple(pgbackrest_push, stanza_of=lambda *_: 'pg', system_identifier=mock.DEFAULT))
        self.enter(mock.patch.object(pgbackrest_push, 'archive_permit'))
        Path(self.folder, 'archive_status').mkdir()
        for waiting, codes, expected in ((15, [0], [False]), (16, [0], [True]), (16, [101, 0], [True, False])):
            for number in range(waiting):
                Path(self.folder, 'archive_status', segment(1, number) + '.ready').touch()
            with self.calls(*codes) as call:
                pgbackrest_push.push(os.path.join(self.folder, segment(1, 0)))
            self.assertEqual(expected, ['--archive-async' in one.args for one in call.call_args_list])


class LongArchive(unittest.TestCase):
    def test_takes_a_few_bytes_for_each_segment_and_one_walk_for_all_backups(self):
        count, missing = 20_000, 15_050
        backups = [backup_at(number) for number in range(1, count, 100)]
        names = (segment(1, number) for number in range(1, count) if number != missing)
        tracemalloc.start()
        self.addCleanup(tracemalloc.stop)
        archive = wal_archive.Archive(('17-1/%s/%s-%s.zst' % (name[:16], name, 'a' * 40) for name in names), backups)
        self.assertLess(tracemalloc.get_traced_memory()[1], 50 * count)
        tracemalloc.stop()
        with mock.patch.object(archive, 'name', wraps=archive.name) as name:
            holes = [archive.hole(backup) for backup in reversed(backups)]
        self.assertEqual([None] * 49 + ['the archive lacks the WAL segment ' + segment(1, missing)] * 151, holes)
        self.assertLess(name.call_count, 2 * count)


@unittest.skipUnless(PROGRAMS, 'POSTGRES_PROGRAMS is not set')
class Amcheck(WithKeys):
    @contextlib.contextmanager
    def server(self, data):
        run('pg_ctl', 'start', '-D', data, '-l', data / 'log', '-o', "-F -h '' -c ignore_checksum_failure=on -k %s" % data)
        try:
            yield
        finally:
            run('pg_ctl', 'stop', '-D', data)

    def test_passes_intact_data_and_finds_a_damaged_table_or_index_in_any_batch(self):
        data = Path(self.folder, 'data')
        self.enter(mock.patch.dict(os.environ, PGUSER='postgres'))
        self.enter(mock.patch.object(amcheck, 'BATCH', 100))
        run('initdb', '-N', '-U', 'postgres', '-D', data)
        with self.server(data):
            sql(data, 'create database "a=b c"')
            sql(data, """create schema "Own"; create extension amcheck schema "Own"; create table "It's" (id int primary key);
                insert into "It's" values (1), (2); create unlogged table u (id serial primary key, t text);
                create table p (id int primary key) partition by list (id); create index on u using hash (t)""")
            files = sql(data, "select pg_relation_filepath(oid) from pg_class where relname ~ '^It' order by relname").split()
            amcheck.verify(PROGRAMS, str(data))
        # the first line pointer of the table, and of the index's leaf
        for name, offset, message in zip(files, (24, 8192 + 24), ('It\'s", block 0', 'It\'s_pkey')):
            intact = (data / name).read_bytes()
            (data / name).write_bytes(intact[:offset] + b'\xff\xff' + intact[offset + 2:])
            with self.server(data):
                self.assertRaisesRegex(OSError, 'in the database postgres: .*' + message, amcheck.verify, PROGRAMS, str(data))
            (data / name).write_bytes(intact)
