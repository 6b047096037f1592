import contextlib
import io
import tempfile
import unittest
from unittest import mock

from cdk8s_patterns.backup.store import encryption, object_store, s3_client

CONFIG = {'bucket': 'backups', 'region': 'us-east-1', 'endpoint': 'https://store.invalid', 'path': 'orders', 'pathStyle': True}


def ok(body='', status=200, **headers):
    return s3_client.Response(status, {'ETag': '"e"', **headers}, body.encode())


def error(status, code):
    return ok('<Error><Code>%s</Code></Error>' % code, status)


STARTED, COMPLETED = ok('<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>'), ok('<CompleteResult/>')
MISSING = error(404, 'NoSuchKey')


class ObjectStore(unittest.TestCase):
    def store(self, *responses, **config):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        for context in (mock.patch('time.sleep'), mock.patch.object(object_store, 'PART_BYTES', 4), contextlib.redirect_stdout(io.StringIO())):
            stack.enter_context(context)
        store = object_store.Store({**CONFIG, **config}, attempts=2)
        self.send = store.client.send = mock.Mock(side_effect=responses)
        return store

    def requests(self):
        return ['%s %s' % (call.args[0], call.args[2]) for call in self.send.call_args_list]

    def test_a_large_stream_is_uploaded_in_parts_and_a_failed_part_is_repeated(self):
        self.assertEqual(6, self.store(STARTED, ok(), error(503, 'SlowDown'), ok(), COMPLETED).upload('a b', [b'abc', b'def']))
        self.assertEqual([b'abcd', b'ef', b'ef'], [call.args[3] for call in self.send.call_args_list[1:4]])
        self.assertEqual(('POST', '/backups/orders/a%20b', 'uploadId=u'), self.send.call_args.args[:3])

    def test_an_upload_is_aborted_if_its_source_fails(self):
        def source():
            yield bytes(4)
            raise OSError('tar failed')
        self.assertRaisesRegex(OSError, 'tar failed', self.store(STARTED, ok(), ok()).upload, 'a', source())
        self.assertEqual(['POST uploads=', 'PUT partNumber=1&uploadId=u', 'DELETE uploadId=u'], self.requests())

    def test_an_error_or_a_truncated_result_with_the_status_200_fails_an_upload(self):
        for response in (error(200, 'InternalError'), ok(' ')):
            self.assertRaises(OSError, self.store(STARTED, ok(), response, response, ok()).upload, 'a', [b'abcd'])

    def test_a_download_reads_all_ranges_of_one_version(self):
        store = self.store(ok('abcd', 206, **{'Content-Range': 'bytes 0-3/5'}), ok('e', 206, **{'Content-Range': 'bytes 4-4/5'}))
        self.assertEqual(b'abcde', b''.join(store.download('a')))
        self.assertEqual({'range': 'bytes=4-7', 'if-match': '"e"'}, self.send.call_args.args[4])

    def test_a_missing_or_empty_passphrase_is_an_error(self):
        self.assertRaisesRegex(OSError, 'set the passphrase', list, self.store(ok(encryption.MAGIC.decode())).download('a'))
        with tempfile.NamedTemporaryFile() as empty:
            self.assertRaisesRegex(OSError, 'is empty', self.store(passphraseFile=empty.name).upload, 'a', [b'x'])

    def test_a_list_has_all_pages_or_fails(self):
        page = '<R xmlns="s3"><IsTruncated>%s</IsTruncated><NextContinuationToken>t</NextContinuationToken><Contents><Key>%s</Key></Contents></R>'
        self.assertEqual(['a', 'b'], self.store(ok(page % ('true', 'orders/a')), ok(page % ('false', 'orders/b'))).list())
        self.assertEqual('GET continuation-token=t&list-type=2&prefix=orders%2F', self.requests()[1])
        self.assertRaises(OSError, self.store(ok('<html>a proxy</html>')).list)

    def test_only_the_first_page_of_a_list_names_its_start(self):
        page = '<R><IsTruncated>%s</IsTruncated><NextContinuationToken>t</NextContinuationToken></R>'
        self.store(ok(page % 'true'), ok(page % 'false')).list(after='a')
        self.assertEqual([True, False], ['start-after' in request for request in self.requests()])

    def test_only_a_missing_key_counts_as_absent(self):
        self.assertIsNone(self.store(MISSING).get_json('a'))
        for response in (error(404, 'NoSuchBucket'), error(403, 'AccessDenied'), ok('{')):
            self.assertRaises(OSError, self.store(response).get_json, 'a')

    def test_a_path_belongs_to_the_first_cluster_that_claims_it(self):
        mine, other = ok('{"identity": "me"}'), ok('{"identity": "other"}')
        for responses in ((MISSING, ok(), mine), (mine, mine), (MISSING, error(501, 'NotImplemented'), ok(), mine)):
            self.store(*responses, ok('{"check": null}')).claim('me')
        for responses in ((other, other), (MISSING, error(412, 'PreconditionFailed'), other)):
            self.assertRaises(object_store.PathInUse, self.store(*responses).claim, 'me')

    def test_the_signature_is_that_of_the_example_in_the_s3_documentation(self):
        headers = {'host': 'examplebucket.s3.amazonaws.com', 'range': 'bytes=0-9', 'x-amz-date': '20130524T000000Z',
                   'x-amz-content-sha256': s3_client.hashlib.sha256().hexdigest()}
        keys = {'access-key-id': 'example', 'secret-access-key': 'wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY'}
        self.assertIn('Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41',
                      s3_client.authorization('GET', '/test.txt', '', headers, 'us-east-1', keys))
