import base64
import contextlib
import io
import unittest

from cdk8s_patterns.engine.controller import secret_store, secret_uris

STALE, CURRENT = 'db://app:old@h', 'db://app:new%2Fpassword@h'
OWNER = {'owner': 'app', 'secretName': 'vault', 'users': []}


class SecretUris(unittest.TestCase):
    def setUp(self):
        self.entries, self.fields = {'username': 'app', 'password': 'new/password', 'uri': STALE}, {'metadata': {'resourceVersion': '7'}}
        self.patches, self.error = [], None
        self.uris = secret_uris.SecretUris(secret_store.SecretStore('ns', bool, self.call))

    def call(self, method, path, body=None, content_type=None):
        if method == 'PATCH':
            if self.error:
                raise self.error
            self.patches.append(body)
            self.entries.update(body['stringData'])
        return {**self.fields, 'data': {key: base64.b64encode(value.encode()) for key, value in self.entries.items()}}

    def reconcile(self, database=OWNER):
        self.uris.store.refresh()
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            messages = ''.join(problem.message for problem in self.uris.reconcile({'name': 'orders', 'databases': [database], 'secrets': []}))
        self.assertNotIn('db://', printed.getvalue() + messages)
        return messages

    def test_a_stale_uri_is_patched_once_and_only_in_the_version_that_was_read(self):
        self.assertEqual('', self.reconcile() + self.reconcile())
        self.assertEqual([{'metadata': {'resourceVersion': '7'}, 'stringData': {'uri': CURRENT}}], self.patches)

    def test_the_uri_of_an_additional_user_is_updated(self):
        self.reconcile({'owner': 'other', 'secretName': 'other', 'users': [{'name': 'app', 'secretName': 'vault'}]})
        self.assertEqual(CURRENT, self.entries['uri'])

    def test_the_uri_keeps_the_working_password_if_the_server_will_not_get_the_new_one(self):
        for change in ({'password': 'short'}, {'password': 'long enough', 'username': 'other'}):
            self.entries.update(change)
            self.assertEqual(('', []), (self.reconcile(), self.patches))

    def test_a_managed_or_immutable_secret_is_reported_until_its_source_is_corrected(self):
        self.fields['metadata']['ownerReferences'] = [{'kind': 'ExternalSecret', 'name': 'orders', 'controller': True}]
        self.assertEqual('the uri in the Secret vault doesn\'t have its current password, and the ExternalSecret orders manages the Secret: '
                         'derive it from the password at its source, or remove the key', self.reconcile())
        self.fields['immutable'] = True
        self.assertIn('is immutable', self.reconcile())
        self.entries['uri'] = CURRENT
        self.assertEqual(('', []), (self.reconcile(), self.patches))

    def test_an_update_that_another_writer_reverts_is_not_repeated(self):
        self.reconcile()
        self.entries['uri'] = STALE
        self.assertIn('another writer has reverted', self.reconcile())
        self.assertEqual(1, len(self.patches))

    def test_other_keys_are_updated_only_if_they_are_urls_of_this_cluster(self):
        self.entries.update(uri=CURRENT, DATABASE_URL='db://app:old@orders-primary.ns/a', CACHE_URL='redis://app:old@orders-cache')
        self.reconcile()
        self.assertEqual({'DATABASE_URL': 'db://app:new%2Fpassword@orders-primary.ns/a'}, self.patches[0]['stringData'])

    def test_a_rejected_patch_is_reported_and_retried(self):
        self.error = OSError('denied by a webhook')
        self.assertIn('denied by a webhook', self.reconcile())
        self.error = None
        self.assertEqual(('', CURRENT), (self.reconcile(), self.entries['uri']))
