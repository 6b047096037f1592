import base64
import json
import random
import tempfile
import unittest
import urllib.error
from pathlib import Path
from unittest import mock
from urllib.parse import unquote_to_bytes, urlsplit

from cdk8s_patterns.jobs import complete_binding, server_trust

URI = 'postgresql://{username}:{password}@db:5432/orders'
OWNER = {'name': 'orders', 'namespace': 'shop', 'instance': 'reports', 'serviceAccount': 'reports'}
# The name and the form are a contract between Apps with different versions of the library.
OFFER = 'shop/configmaps/orders.for.reports.sales'


class CompleteBinding(unittest.TestCase):
    def setUp(self):
        root = tempfile.TemporaryDirectory()
        self.addCleanup(root.cleanup)
        self.source, self.folder = Path(root.name, 'source'), Path(root.name, 'orders')
        Path(self.source, '..data').mkdir(parents=True)
        self.folder.mkdir()
        self.written = None
        self.objects = {
            'sales/configmaps/tools': {'metadata': {'name': 'tools', 'uid': 'u'}},
            'shop/secrets/login': {'data': {'username': 'bWU=', 'password': 'YSNi', 'other': 'eA=='}},
        }

    def call(self, method, path, body=None, _content_type=None):
        name = path.split('/namespaces/')[1]
        if method == 'PATCH':
            self.written = body
        elif name not in self.objects:
            raise urllib.error.HTTPError(path, 403, 'forbidden', None, None)
        return self.objects.get(name)

    def offer(self, **fields):
        secrets = [{'name': 'login', 'keys': {'username': 'username', 'password': 'password'}}]
        offer = {'entries': {'host': 'db'}, 'templates': {'uri': URI}, 'secrets': secrets, 'needsCa': False, **fields}
        self.objects[OFFER] = {'data': {'offer.json': json.dumps(offer)}}

    def complete(self, bundle=None, **settings):
        complete_binding.complete({
            'source': str(self.source), 'folder': str(self.folder), 'templates': {'uri': URI}, 'variables': ['uri'],
            'secret': 'own', 'configMap': 'tools', **settings}, 'sales', self.call, bundle)
        return self.written and {key: base64.b64decode(value) for key, value in self.written['data'].items()}

    def test_a_uri_has_the_current_login_whatever_its_bytes(self):
        seeded = random.Random(1)
        for value in [b'p#a?s/s@%41', b'{username}', b'\\1 +\n', *(seeded.randbytes(20) for _ in range(200))]:
            Path(self.source, 'username').write_bytes(value[::-1])
            Path(self.source, 'password').write_bytes(value)
            uri = urlsplit(self.complete()['uri'].decode())
            self.assertEqual([unquote_to_bytes(uri.username), unquote_to_bytes(uri.password), uri.hostname, uri.path],
                             [value[::-1], value, 'db', '/orders'])

    def publish(self, sslmode):
        data = {key: base64.b64encode(value) for key, value in {'ca.crt': b'CA', 'sslmode': sslmode}.items()}
        self.objects['shop/secrets/ca'] = {'data': data}
        self.offer(entries={'type': 'postgresql', 'sslmode': 'disable', 'jdbc': 'jdbc:postgresql://db/orders'},
                   authority={'name': 'ca', 'keys': {'ca.crt': 'ca.crt', 'sslmode': 'sslmode'}})

    def variables(self):
        bundle = self.source / 'bundle'
        with mock.patch.object(server_trust, 'BINDINGS', self.folder.parent):
            written = self.complete(str(bundle), sharedBy=OWNER, verifies=True, variables=[])
        return {name: bundle.read_text().split() if value == bytes(bundle) else value
                for name, value in written.items() if name.isupper()}

    def test_a_shared_database_is_verified_once_its_members_have_the_certificate(self):
        roots = {'NODE_EXTRA_CA_CERTS': ['CA'], 'PGSSLROOTCERT': ['CA']}
        self.publish(b'disable')
        self.assertEqual(self.variables(), roots)

        self.publish(b'require')

        self.assertEqual(self.variables(), {**roots, 'PGSSLMODE': b'verify-full'})
        self.assertEqual(Path(self.folder, 'jdbc').read_text(),
                         'jdbc:postgresql://db/orders?sslmode=verify-ca&sslrootcert=%s/ca.crt' % self.folder)

    def test_no_variable_locks_the_pod_out_of_a_database_without_a_ca(self):
        self.publish(b'require')
        Path(self.folder.parent, 'other').mkdir()
        Path(self.folder.parent, 'other/type').write_text('postgresql')

        self.assertEqual(self.variables(), {'NODE_EXTRA_CA_CERTS': ['CA']})

    def test_a_fixed_template_gets_no_mode_that_needs_the_ca(self):
        self.publish(b'require')

        self.assertEqual(self.complete(sharedBy=OWNER)['sslmode'], b'disable')

    def test_a_shared_binding_has_only_the_offered_entries_as_files_and_keys(self):
        self.offer()
        uri = b'postgresql://me:a%23b@db:5432/orders'
        expected = {'host': b'db', 'username': b'me', 'password': b'a#b', 'uri': uri}
        self.assertEqual(self.complete(sharedBy=OWNER), expected)
        self.assertEqual(complete_binding.read_folder(self.folder), expected)
        self.assertEqual(self.written['metadata']['ownerReferences'][0]['uid'], 'u')

    def test_no_secret_is_written_without_variables(self):
        self.offer()
        self.assertIsNone(self.complete(sharedBy=OWNER, variables=[]))

    def test_a_refusal_names_the_line_of_the_owner(self):
        with self.assertRaisesRegex(OSError, r"allowClient\('reports', 'sales'\)$"):
            self.complete(sharedBy=OWNER)
        with self.assertRaisesRegex(OSError, r"allowClient\('reports', 'sales', 'team'\)$"):
            self.complete(sharedBy={**OWNER, 'serviceAccount': 'team'})

    def test_an_unknown_entry_fails_with_the_known_entries(self):
        self.offer()
        with self.assertRaisesRegex(ValueError, "'url', but the binding has host, password, uri, username"):
            self.complete(sharedBy=OWNER, variables=['url'])

    def test_verification_needs_the_ca_of_the_client(self):
        self.offer(needsCa=True, entries={'sslrootcert': 'ca.crt'}, templates={'uri': 'db?ca=/bindings/*/ca.crt'})
        with self.assertRaisesRegex(ValueError, 'pass its CA'):
            self.complete(sharedBy=OWNER)
        Path(self.source, 'ca.crt').write_text('CA')
        entries = self.complete(sharedBy=OWNER)
        self.assertEqual(Path(entries['sslrootcert'].decode()).read_text(), 'CA')
        self.assertEqual(entries['uri'], b'db?ca=' + entries['sslrootcert'])

    def test_an_entry_is_no_path(self):
        self.offer(entries={'../host': 'db'})
        with self.assertRaisesRegex(ValueError, 'file name'):
            self.complete(sharedBy=OWNER)
