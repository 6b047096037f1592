import base64
import ssl
import tempfile
import unittest
import urllib.error
from pathlib import Path
from unittest import mock

from cdk8s_patterns.common import authority
from cdk8s_patterns.credentials import server_certificate
from cdk8s_patterns.engine.controller import certificates
from cdk8s_patterns.engine.controller.secret_store import SecretStore

CONFIG = {
    'secretName': 'tls', 'authority': 'ca', 'annotations': {},
    'hosts': ['orders-primary.{namespace}.svc', '*.orders-headless.{namespace}.svc'],
}
OTHER_CA = server_certificate.issue('other', ['other'])['ca.crt']


def pod(*secrets, declared=None):
    volumes = [{'name': name, 'secret': {'secretName': name}} for name in secrets]
    mounts = []
    if declared:
        volumes.append({'name': 'own', 'projected': {'sources': [{'secret': {'name': declared}}]}})
        mounts.append({'name': 'own', 'mountPath': '/etc/member-tls'})
    return {'spec': {'volumes': volumes, 'containers': [{'volumeMounts': mounts}]}, 'status': {'phase': 'Running'}}


def handshake(server, bundle, host):
    """Runs a strict client against a server with these entries, in memory."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, 'pem').write_text(server['tls.crt'] + server['tls.key'])
        of_server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        of_server.load_cert_chain(Path(folder, 'pem'))
    of_client = ssl.create_default_context(cadata=bundle)
    of_client.verify_flags |= ssl.VERIFY_X509_STRICT
    there, back = ssl.MemoryBIO(), ssl.MemoryBIO()
    client = of_client.wrap_bio(back, there, server_hostname=host)
    for side in (client, of_server.wrap_bio(there, back, server_side=True)):
        with unittest.TestCase().assertRaises(ssl.SSLWantReadError):
            side.do_handshake()
    client.do_handshake()


class Certificates(unittest.TestCase):
    def setUp(self):
        self.secrets, self.poolers, self.writes, self.error = {}, [], 0, None
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        for patch in (mock.patch.object(authority, 'COPIED', folder.name), mock.patch.object(certificates, 'logger')):
            patch.start()
            self.addCleanup(patch.stop)
        self.restart()

    def restart(self, namespace='shop', **config):
        store = SecretStore(namespace, bool, self.call)
        self.keeper = certificates.Certificates(store, 'orders', {**CONFIG, **config}, self.call)

    def call(self, method, path, body=None, _content_type=None):
        name = path.partition('?')[0].rpartition('/')[2]
        if name == 'pods':
            return {'items': self.poolers}
        if method == 'PATCH':
            if self.error:
                raise self.error
            self.writes += 1
            self.secrets[name] = {key: base64.b64decode(value).decode() for key, value in body['data'].items()}
        if name not in self.secrets:
            raise urllib.error.HTTPError(path, 404, 'not found', None, None)
        return {'data': {key: base64.b64encode(value.encode()) for key, value in self.secrets[name].items()}}

    def reconcile(self, *members):
        self.keeper.store.refresh()
        return self.keeper.reconcile(list(members))

    def test_clients_verify_the_names_of_the_cluster_and_no_other(self):
        self.reconcile()

        for host in ('orders-primary.shop.svc', 'orders-2.orders-headless.shop.svc'):
            handshake(self.secrets['tls'], self.secrets['ca']['ca.crt'], host)
        for bundle, host in ((self.secrets['ca']['ca.crt'], 'bank.shop.svc'), (OTHER_CA, 'orders-primary.shop.svc')):
            with self.assertRaises(ssl.SSLCertVerificationError):
                handshake(self.secrets['tls'], bundle, host)

    def test_stores_only_the_key_of_the_server_and_none_for_clients(self):
        self.reconcile()

        keys = [''.join(self.secrets[name].values()).count('BEGIN PRIVATE') for name in ('tls', 'ca')]
        self.assertEqual([1, 0], keys)

    def test_writes_nothing_a_second_time_or_after_a_restart(self):
        self.reconcile(pod('tls'))
        self.reconcile(pod('tls'))
        self.restart()
        self.reconcile(pod('tls'))

        self.assertEqual(2, self.writes)

    def test_recreates_deleted_secrets_as_they_were(self):
        self.reconcile()
        before, self.secrets = self.secrets, {}

        self.reconcile()

        self.assertEqual(before, self.secrets)

    def test_a_copy_in_another_namespace_gets_its_own(self):
        self.reconcile()
        self.restart('staging')

        self.reconcile()

        handshake(self.secrets['tls'], self.secrets['ca']['ca.crt'], 'orders-primary.staging.svc')

    def test_a_replaced_key_is_trusted_only_until_the_members_have_the_new_one(self):
        self.reconcile()
        leaked = dict(self.secrets['tls'])
        self.secrets['tls']['tls.key'] = ''

        members = pod('tls'), pod('tls', declared='tls')  # the second has ServerTls.generated()
        self.reconcile(*members)
        handshake(leaked, self.secrets['ca']['ca.crt'], 'orders-primary.shop.svc')
        with mock.patch('time.monotonic', return_value=self.keeper.overlap_until):
            self.reconcile(*members)

        self.assertNotEqual(leaked['ca.crt'], self.secrets['tls']['ca.crt'])
        self.assertEqual(self.secrets['tls']['ca.crt'], self.secrets['ca']['ca.crt'])

    def test_clients_verify_only_when_each_member_and_pooler_has_the_certificate(self):
        seen = []
        for members, self.poolers in (([pod('tls'), pod()], []), ([pod('tls')], [pod()]), ([pod('tls')], [pod('tls')])):
            self.reconcile(*members)
            seen.append((self.secrets['ca']['sslmode'], self.secrets['ca'].get('PGSSLMODE'), authority.mode()))

        self.assertEqual([('disable', None, 'prefer')] * 2 + [('require', 'verify-full', 'verify-ca')], seen)

    def test_the_key_of_a_declared_certificate_appears_with_its_ca(self):
        self.restart(declared='own')
        self.reconcile(pod('tls'))
        self.assertNotIn('with-own.crt', self.secrets['ca'])

        self.secrets['own'] = {'ca.crt': OTHER_CA}
        self.reconcile(pod('tls'))

        self.assertEqual(self.secrets['tls']['ca.crt'] + OTHER_CA, self.secrets['ca']['with-own.crt'])

    def test_the_ca_of_a_removed_certificate_stays_while_a_member_presents_it(self):
        self.secrets['own'] = {'ca.crt': OTHER_CA}
        self.restart(declared='own')
        self.reconcile()
        self.restart()

        self.reconcile(pod('tls'), pod('tls', declared='own'))
        self.assertIn(OTHER_CA, self.secrets['ca']['ca.crt'])
        self.reconcile(pod('tls'))
        self.assertEqual([self.secrets['tls']['ca.crt']] * 2,
                         [self.secrets['ca'][key] for key in ('ca.crt', 'with-own.crt')])

    def test_a_rejected_secret_holds_the_rollout_with_the_message_of_the_api_server(self):
        self.error = OSError('exceeded quota')

        [problem] = self.reconcile()

        self.assertEqual(('CertificateMissing', 'can\'t write the Secrets tls and ca: exceeded quota', True), problem)


if __name__ == '__main__':
    unittest.main()
