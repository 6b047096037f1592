import contextlib
import io
import json
import unittest
from pathlib import Path
from unittest import mock

from backups.strict_store import Refused, StrictStore
from backups.test_strict_store import StoreTest
from cdk8s_patterns.backup import path_history
from cdk8s_patterns.backup.store import backup_listing, encryption, object_store, path_key

Contents = path_history.Contents
SOURCE = {'location': {'path': 'first', 'endpoint': 'https://a'}, 'targetType': 'latest'}
EMPTY, USED, ONLY_LOGS = Contents('p'), Contents('p', True, True), Contents('p', logs=True)
UNREADABLE = Contents('p', error='no route')


class Bootstrap(unittest.TestCase):
    def test_never_starts_older_or_emptier_than_the_path(self):
        for contents, recovers, source, how, why in [
            (None, None, None, 'empty', ''),
            (None, None, SOURCE, 'restore', ''),
            (EMPTY, None, None, 'empty', ''),
            (EMPTY, True, None, 'empty', ''),
            (EMPTY, None, SOURCE, 'restore', ''),
            (EMPTY, True, SOURCE, 'restore', ''),
            (USED, None, None, 'wait', 'backup.autoRecover: true'),
            (USED, None, SOURCE, 'wait', 'backup.autoRecover: true'),
            (USED, True, None, 'recover', ''),
            (USED, True, SOURCE, 'recover', ''),
            (USED._replace(logs=False), None, None, 'wait', 'backup.autoRecover: true'),
            (USED._replace(error='another passphrase'), True, None, 'wait', 'another passphrase'),
            *((ONLY_LOGS, recovers, source, 'wait', 'no full backup') for recovers in (None, True) for source in (None, SOURCE)),
            *((UNREADABLE, recovers, source, 'wait', 'no route') for recovers in (None, True) for source in (None, SOURCE)),
        ]:
            with self.subTest(contents=contents, recovers=recovers, source=source):
                start = path_history.decide({'backup': contents and {'autoRecover': recovers}, 'restoreFrom': source}, contents)
                self.assertEqual((how, bool(why)), (start.how, bool(start.why)))
                self.assertIn(why, start.why)

    def test_reports_a_source_that_would_have_restored_other_data(self):
        first = '{"path": "first"}'
        for recorded, source, changed in [
            (first, SOURCE, False), (first, None, False), (None, SOURCE, False),
            (first, {**SOURCE, 'location': {'path': 'first', 'endpoint': 'https://b'}}, False),
            (first, {**SOURCE, 'target': '2026-01-01T00:00:00Z'}, True), (first, {**SOURCE, 'backup': 'b'}, True),
            (first, {'location': {'path': 'second'}}, True), (path_history.describe_source(None), SOURCE, True),
        ]:
            self.assertEqual(changed, bool(path_history.changed_source(recorded, source)), (recorded, source))


class PathTest(StoreTest):
    def setUp(self):
        super().setUp()
        self.server = StrictStore(self)
        self.enter(mock.patch.multiple(encryption, ITERATIONS=1))
        self.addCleanup(encryption.master_key.cache_clear)
        encryption.master_key.cache_clear()

    def using(self, passphrases, **config):
        """Returns the store after the Secret has got these lines."""
        file = Path(self.folder, 'passphrase')
        file.write_text(passphrases or '')
        return self.store(self.server, passphraseFile=passphrases and str(file), **config)


class KeyOfPath(PathTest):
    def write(self, passphrases):
        store = self.using(passphrases)
        store.claim('me', lambda: store.list('data/')[::-1])
        store.upload('data/%d' % len(store.list('data/')), [b'x'])
        return store

    def test_refuses_writes_that_the_same_passphrases_could_not_restore(self):
        for record in ('kept', 'missing, as in the release 15708ba', 'damaged'):
            for first, second, error in [('a', 'b', 'another passphrase'), ('a', None, 'no passphrase is set'), (None, 'a', 'isn\'t encrypted')]:
                with self.subTest(record=record, first=first, second=second):
                    self.server.objects.clear()
                    self.write(first)
                    if record != 'kept':
                        del self.server.objects['orders/key.json']
                    if record == 'damaged':
                        self.server.objects['orders/key.json'] = b'{'
                    before = dict(self.server.objects)
                    self.assertRaisesRegex(path_key.WrongKey, error, self.write, second)
                    self.assertEqual(before, self.server.objects)
                    self.assertIn('key.json', self.write(first).list())

    def test_is_checked_again_when_the_secret_changes(self):
        store = self.write('a')
        self.using('b')
        self.assertRaises(path_key.WrongKey, store.upload, 'data/late', [b'x'])

    def test_follows_a_rotation_by_several_lines(self):
        self.write('old')
        self.assertEqual([b'x'], list(self.write('new\nold').download('data/0')))
        self.assertRaises(path_key.WrongKey, self.write, 'old')
        self.write('new')

    def test_a_damaged_object_does_not_look_like_another_key(self):
        self.write('a'), self.write('a')
        del self.server.objects['orders/key.json']
        self.server.objects['orders/data/1'] = b''
        self.write('a')


class OwnerOfPath(PathTest):
    def test_the_previous_owner_stores_nothing_after_a_takeover(self):
        self.server = self.small_parts()
        previous = self.using(None)
        previous.claim('first')
        self.using(None).take_over('second')
        for content in (b'x', bytes(200)):
            self.assertRaises(object_store.PathInUse, previous.upload, 'data', [content])
        self.assertRaises(object_store.PathInUse, previous.claim, 'first')
        self.using(None).claim('second')
        self.assertEqual((['key.json', 'owner.json'], {}), (previous.list(), self.server.uploads))
        # earlier releases compare the whole object
        self.assertEqual({'identity': 'second'}, previous.get_json('owner.json'))


class Reasons(PathTest):
    def test_name_what_would_work(self):
        for status, code, advice in [(403, 'SignatureDoesNotMatch', 'correct the keys'), (403, 'InvalidAccessKeyId', 'correct the keys'),
                                     (403, 'AccessDenied', 'allow s3:ListBucket'), (404, 'NoSuchBucket', 'correct the store\'s bucket')]:
            with mock.patch.object(self.server, 'respond', side_effect=Refused(status, code)):
                self.assertRaisesRegex(OSError, advice, self.using(None).list)
        Path(self.folder, 'access-key-id').unlink()
        self.assertRaisesRegex(OSError, 'Secret with the key access-key-id is missing', self.using(None).list)

    def test_name_the_paths_beside_a_wrong_one(self):
        self.server.objects.update({'shop/orders/a': b'', 'shop/sales/a': b'', 'other/a': b''})
        self.assertRegex(self.using(None, path='shop/order').without_backups(), 'shop/order has no backup.*are shop/orders, shop/sales$')


class Listing(PathTest):
    def listed(self, arguments, read):
        config, output = Path(self.folder, 'config.json'), io.StringIO()
        config.write_text(json.dumps({'restoreFrom': {'location': self.using(None).config}}))
        with mock.patch.object(backup_listing, 'CONFIG', config), contextlib.redirect_stdout(output), self.assertRaises(SystemExit) as end:
            backup_listing.run(arguments, read)
        result = json.loads(output.getvalue().splitlines()[-1])
        return end.exception.code, ' '.join(result['problems'])

    def test_fails_only_if_nothing_can_be_read(self):
        for arguments, read, code, problem in [
            (['restoreFrom'], lambda _: {'backups': [{}, {'problem': 'damaged'}]}, 0, '^$'),
            (['restoreFrom'], lambda _: {}, 0, 'has no backup'),
            (['restoreFrom'], lambda _: {'backups': [{'problem': 'damaged'}]}, 1, 'no backup can be read'),
            (['restoreFrom'], mock.Mock(side_effect=OSError('no route')), 1, 'no route'),
            ([], None, 1, 'the cluster has no backup'),
        ]:
            found = self.listed(arguments, read)
            self.assertEqual(code, found[0])
            self.assertRegex(found[1], problem)
