import contextlib
import gzip
import itertools
import queue
import random
import socket
import subprocess
import time
import zlib
from pathlib import Path
from unittest import mock

from backups.strict_store import Refused, StrictStore, certificate
from backups.test_strict_store import MIB, StoreTest
from cdk8s_patterns.backup import container_limits, progress_report, restore_progress
from cdk8s_patterns.backup.store import byte_streams, connections, encryption, gzip_stream, object_store, s3_client


class Outage(StoreTest):
    def setUp(self):
        super().setUp()
        self.server, self.slept = self.small_parts(), []
        self.enter(mock.patch.multiple(s3_client, RETRY_SECONDS=2, time=mock.Mock(wraps=time, sleep=self.slept.append)))
        self.path = object_store.Store(self.store(self.server).config)

    def outage(self, first_request, seconds):
        respond, numbers = self.server.respond, itertools.count()
        self.slept.clear()

        def failing(*request):
            if next(numbers) >= first_request and sum(self.slept) <= seconds:
                raise Refused(503, 'SlowDown')
            return respond(*request)
        return mock.patch.object(self.server, 'respond', failing)

    def test_of_five_minutes_at_any_request_ends_no_transfer(self):
        content = bytes(range(200))
        for request in range(1, 10):
            with self.outage(request, 300):
                self.path.upload('a', [content])
                self.assertEqual(content, b''.join(self.path.download('a')))
            self.assertGreater(sum(self.slept), 300)

    def test_that_lasts_fails_a_transfer_after_six_minutes_and_a_first_request_after_seconds(self):
        for request, seconds in ((0, 6), (2, 366)):
            with self.outage(request, 10**6):
                self.assertRaises(s3_client.Unavailable, self.path.upload, 'a', [bytes(200)])
            self.assertEqual(seconds, sum(self.slept))

    def test_that_loses_the_response_to_the_completion_ends_no_upload_that_is_stored(self):
        multipart = self.server.multipart

        def repeated(method, key, query, body):
            if method != 'POST' or 'uploadId' not in query:
                return multipart(method, key, query, body)
            if key.endswith('stored'):
                multipart(method, key, query, body)
            raise Refused(404, 'NoSuchUpload')
        self.enter(mock.patch.object(self.server, 'multipart', repeated))
        self.assertEqual(200, self.path.upload('stored', [bytes(200)]))
        self.assertRaisesRegex(OSError, 'NoSuchUpload', self.path.upload, 'aborted', [bytes(200)])


class Decompression(StoreTest):
    def unpacked(self, stored):
        return list(byte_streams.read_ahead(gzip_stream.decompress(byte_streams.read_ahead([stored[:5], b'', stored[5:]]))))

    def test_reads_what_gzip_writes_in_bounded_pieces(self):
        for content in (b'', b'x', bytes(4 * MIB), bytes(9 * MIB + 1), random.Random(1).randbytes(MIB + 1)):
            pieces = self.unpacked(gzip.compress(content, 1) * 2)
            self.assertTrue(content * 2 == b''.join(pieces))
            self.assertLessEqual(max(map(len, pieces), default=0), 4 * MIB)

    def test_finds_each_truncation_a_wrong_checksum_and_appended_bytes(self):
        stored = gzip.compress(b'some content')
        for damaged in (*(stored[:size] for size in range(len(stored))), stored[:-8] + bytes(4) + stored[-4:], stored + b'more'):
            self.assertRaises((EOFError, zlib.error), self.unpacked, damaged)


class Cipher(StoreTest):
    def test_is_the_command_only_if_python_cannot_call_the_library(self):
        self.addCleanup(encryption.has_library.cache_clear)
        with mock.patch.object(encryption, 'by_command', side_effect=AssertionError):
            expected = encryption.aes_ctr(b'key', b'data')
        for lack in (mock.patch.dict('sys.modules', ctypes=None), mock.patch('ctypes.CDLL', return_value=object())):
            encryption.has_library.cache_clear()
            with lack:
                self.assertEqual(expected, encryption.aes_ctr(b'key', b'data'))


class Progress(StoreTest):
    def test_of_a_download_is_published_despite_api_errors_and_removed_at_the_end(self):
        store, texts = self.store(StrictStore(self)), queue.Queue()
        self.enter(mock.patch.object(object_store, 'PART_BYTES', 5 * MIB))
        store.upload('a', [bytes(20 * MIB)])

        def annotate(text):
            texts.put(text)
            raise OSError('the API server is down')
        with mock.patch.multiple(progress_report, INTERVAL_SECONDS=0.01, annotate=annotate), progress_report.published():
            list(itertools.islice(store.ranges('orders/a'), 3))
            restore_progress.step(lambda: restore_progress.download('a', *store.downloaded))
            self.assertEqual(['downloading a, 15 of 20 MiB (75%)'] * 2, [texts.get(timeout=60), texts.get(timeout=60)])
        self.assertIsNone(texts.queue[-1])


class Connections(StoreTest):
    def test_and_the_authorities_are_kept_and_a_closed_one_costs_no_attempt(self):
        trusted = certificate(self.folder, 'trusted')
        server, load = StrictStore(self, trusted), mock.Mock(return_value=connections.tls_context(trusted))
        self.enter(mock.patch.multiple(connections, IDLE_SECONDS=600, tls_context=load))
        store = object_store.Store(self.store(server).config, attempts=1)
        for count in (1, 2):
            for number in range(5):
                store.put_json('a', number)
                self.assertEqual(number, store.get_json('a'))
            self.assertEqual((count, 1), (len(server.sockets), load.call_count))
            with contextlib.suppress(OSError):
                socket.socket.shutdown(server.sockets[-1], socket.SHUT_RDWR)


class Workers(StoreTest):
    def test_keep_the_order_of_parts_and_ranges_in_memory_and_in_files(self):
        server, rng = self.small_parts(PLANNED_PARTS=10), random.Random(1)
        for _ in range(30):
            store = object_store.Store(self.store(server).config, workers=rng.randint(2, 5))
            content, server.failing = rng.randbytes(rng.randrange(3000)), {rng.randint(1, 9)}
            self.assertEqual(len(content), store.upload('a', [content], len(content), self.folder))
            self.assertEqual(content, b''.join(store.download('a')))

    def test_read_no_further_ahead_than_their_number(self):
        items = itertools.count()
        self.assertEqual('0', next(byte_streams.in_parallel(str, items, 3)))
        self.assertEqual(4, next(items))

    def test_compress_into_a_file_that_gzip_reads_and_that_shows_each_truncation(self):
        rng = random.Random(1)
        for size in (0, 1, MIB - 1, MIB, MIB + 1, 3 * MIB + 7):
            content = (rng.randbytes(5000) * 700)[:size]
            pieces = list(gzip_stream.compress([content[:9], content[9:]], 3))
            self.assertTrue(content == subprocess.check_output(['gzip', '-d'], input=b''.join(pieces)))
            for count in range(1, len(pieces)):
                self.assertRaises((EOFError, zlib.error), gzip.decompress, b''.join(pieces[:count]))

    def test_follow_the_limits_of_both_versions_of_cgroups(self):
        self.enter(mock.patch('os.cpu_count', lambda: 64))
        memory, quota, period = 'memory/memory.limit_in_bytes', 'cpu/cpu.cfs_quota_us', 'cpu/cpu.cfs_period_us'
        for number, (files, expected) in enumerate([
            ({}, (0, 2)),
            ({'memory.max': 'max', 'cpu.max': 'max 100000'}, (0, 2)),
            ({'memory.max': 4096 * MIB, 'cpu.max': '350000 100000'}, (4096, 4)),
            ({'memory.max': 4096 * MIB, 'cpu.max': 'max 100000'}, (4096, 8)),
            ({'memory.max': 384 * MIB, 'cpu.max': 'max 100000'}, (384, 3)),
            ({memory: 2**63 - 4096, quota: -1, period: 100000}, (0, 2)),
            ({memory: 2048 * MIB, quota: 500000, period: 100000}, (2048, 5)),
        ]):
            folder = Path(self.folder, str(number))
            for name, value in files.items():
                (folder / name).parent.mkdir(parents=True, exist_ok=True)
                (folder / name).write_text('%s\n' % value)
            with mock.patch.object(container_limits, 'CGROUP', folder):
                self.assertEqual(expected, (container_limits.mebibytes(), container_limits.workers()), files)


class AbandonedUploads(StoreTest):
    def test_are_aborted_only_in_the_own_folder_and_after_a_week(self):
        server, old = StrictStore(self), '2020-01-01T00:00:00.000Z'
        server.initiated = {'orders/rdb/old': old, 'orders/other/old': old, 'orders-2/rdb/old': old, 'orders/rdb/unknown': '',
                            'orders/rdb/slow': time.strftime('%Y-%m-%dT%H:%M:%S.000Z', time.gmtime(time.time() - 6 * 86400))}
        server.uploads = dict.fromkeys(server.initiated)
        with mock.patch.object(server, 'respond', side_effect=Refused(403, 'AccessDenied')):
            self.store(server).abort_abandoned('rdb/')
        self.store(server).abort_abandoned('rdb/')
        self.assertEqual({'orders/rdb/old'}, set(server.initiated) - set(server.uploads))
