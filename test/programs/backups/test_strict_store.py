import contextlib
import http.client
import io
import itertools
import os
import tempfile
import tracemalloc
import unittest
from pathlib import Path
from unittest import mock

from backups.strict_store import MAX_PARTS, StrictStore, certificate
from cdk8s_patterns.backup.store import connections, object_store, s3_client

MIB, GIB, TIB = 1 << 20, 1 << 30, 1 << 40


class StoreTest(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.enter = stack.enter_context
        self.folder = self.enter(tempfile.TemporaryDirectory())
        self.enter(mock.patch.object(s3_client, 'RETRY_SECONDS', 0))
        self.enter(contextlib.redirect_stdout(io.StringIO()))
        for name in ('access-key-id', 'secret-access-key', 'passphrase'):
            Path(self.folder, name).write_text('example')

    def store(self, server, **config):
        return object_store.Store({'bucket': 'backups', 'region': 'auto', 'endpoint': server.endpoint, 'path': 'orders',
                                   'pathStyle': True, 'credentialsFolder': self.folder, **config}, attempts=2)

    def small_parts(self, **constants):
        self.enter(mock.patch.multiple(object_store, PART_BYTES=64, MEMORY_PART_BYTES=128, **constants))
        return StrictStore(self, smallest_part=64)


class SlowLink(StoreTest):
    def test_carries_a_part_that_takes_longer_than_the_timeout(self):
        store, content, send = self.store(StrictStore(self)), os.urandom(MIB + 1), http.client.HTTPConnection.send

        def at_100_kilobits(connection, data):
            if len(data) * 8 / 100_000 > store.client.timeout:
                raise TimeoutError('timed out')
            send(connection, data)

        with mock.patch.object(http.client.HTTPConnection, 'send', at_100_kilobits):
            store.upload('a', [content])
        self.assertTrue(content == b''.join(store.download('a')))


class ObjectLock(StoreTest):
    def test_accepts_every_kind_of_write(self):
        server = StrictStore(self)
        for config in ({}, {'passphraseFile': self.folder + '/passphrase', 'path': 'encrypted'}):
            store = self.store(server, **config)
            store.claim('me')
            store.put_json('a.json', {})
            for content in (b'', b'x', os.urandom(8 * MIB), os.urandom(8 * MIB + 1)):
                store.upload('a', [content])
                self.assertTrue(content == b''.join(store.download('a')))
            store.delete('a')
            self.assertEqual(['a.json', 'key.json', 'owner.json'], store.list())


class ExpiredRecords(StoreTest):
    def test_are_replaced_only_by_the_holder_of_the_lease(self):
        server = StrictStore(self)
        store = self.store(server)
        store.claim('me')
        server.objects.clear()
        with mock.patch.object(store, 'check_lease', side_effect=OSError('not held')):
            self.assertRaisesRegex(OSError, 'not held', store.upload, 'a', [b''])
        self.assertEqual({}, server.objects)
        for key in 'ab':
            store.upload(key, [b''])
        self.assertEqual(['a', 'b', 'key.json', 'owner.json'], store.list())
        store.take_over('other')
        self.assertRaises(object_store.PathInUse, store.upload, 'c', [b''])


class Parts(StoreTest):
    def test_are_equal_in_memory_and_in_files_also_after_a_failure(self):
        server = self.small_parts(PLANNED_PARTS=10, EQUAL_PARTS=12, GROWING_PARTS=1)
        for size in (64, 65, 640, 641, 1280, 1281, 1920, 5000):
            content, server.failing = os.urandom(size), {1, 2}
            self.assertEqual(size, self.store(server).upload('a', [content[:7], content[7:]], size, self.folder))
            self.assertEqual(content, server.objects['orders/a'])

    def test_are_equal_beyond_the_first_thousand_without_a_size(self):
        server, content = self.small_parts(), os.urandom(64 * 1003)
        self.store(server).upload('a', [content])
        self.assertTrue(content == server.objects['orders/a'])

    def test_of_one_size_hold_any_announced_size_and_what_compression_adds(self):
        for size in (0, 8 * GIB, 7500 * 8 * MIB, 7500 * 8 * MIB + 1, 79 * GIB, 240 * GIB, TIB, 5 * TIB, 30 * TIB):
            sizes = list(object_store.part_sizes(size))
            self.assertEqual(MAX_PARTS, len(sizes))
            self.assertTrue(5 * MIB <= min(sizes) and max(sizes) <= 5 * GIB)
            self.assertGreaterEqual(sizes.count(sizes[0]) * sizes[0], size * 9 / 8)

    def test_hold_a_terabyte_without_a_size(self):
        self.assertGreater(sum(object_store.part_sizes(0)), TIB)

    def test_that_are_too_many_abort_the_upload(self):
        server = self.small_parts(MAX_PARTS=3)
        self.store(server).upload('a', [bytes(192)])
        self.assertRaisesRegex(OSError, 'fit into 3 parts', self.store(server).upload, 'b', [bytes(193)])
        self.assertEqual((['orders/a'], {}), (list(server.objects), server.uploads))

    def test_take_bounded_memory_for_any_size(self):
        def discard(method, path, body, headers):
            self.assertEqual(int(headers.get('content-length', 0)), sum(map(len, body or [])))

        result = mock.Mock(status=200, headers={'ETag': 'e'}, read=lambda: b'<Result><UploadId>u</UploadId></Result>')
        store = self.store(mock.Mock(endpoint='http://127.0.0.1'))
        store.client.connections.new = lambda: mock.Mock(request=discard, getresponse=lambda: result)
        for size in (230 * GIB, 5 * TIB):
            tracemalloc.start()
            self.addCleanup(tracemalloc.stop)
            self.assertEqual(130 * MIB, store.upload('a', itertools.repeat(bytes(MIB), 130), size, self.folder))
            self.assertLess(tracemalloc.get_traced_memory()[1], 96 * MIB)
            tracemalloc.stop()


class CertificateAuthorities(StoreTest):
    def setUp(self):
        super().setUp()
        self.trusted, self.other = certificate(self.folder, 'trusted'), certificate(self.folder, 'other')
        self.server = StrictStore(self, self.trusted)
        # like an OpenSSL that was built on another system
        self.enter(mock.patch.dict(os.environ, SSL_CERT_FILE='/absent/cert.pem', SSL_CERT_DIR='/absent'))

    def list(self, bundle, **config):
        with mock.patch.object(connections, 'CA_BUNDLES', ('/absent/bundle.pem', bundle)):
            return self.store(self.server, **config).list()

    def test_are_those_of_the_image_if_openssl_finds_none(self):
        self.assertEqual([], self.list(self.trusted))

    def test_are_required(self):
        for bundle in (self.other, '/absent/too.pem'):
            self.assertRaisesRegex(OSError, 'CERTIFICATE_VERIFY_FAILED', self.list, bundle)

    def test_of_the_store_replace_those_of_the_image(self):
        self.assertEqual([], self.list(self.other, caFile=self.trusted))
        self.assertRaisesRegex(OSError, 'CERTIFICATE_VERIFY_FAILED', self.list, self.trusted, caFile=self.other)
        self.assertRaisesRegex(OSError, 'CA of the store from /absent', self.list, self.trusted, caFile='/absent')
