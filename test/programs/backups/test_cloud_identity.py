import os
import socket
import types
from pathlib import Path
from unittest import mock

from backups.cloud_store import LIFETIME, POD_TOKEN, POLICIES, CloudStore
from backups.test_strict_store import StoreTest
from cdk8s_patterns.backup.store import cloud_session, object_store, s3_client

CONTENT = os.urandom(64 * 30)


class Identity:
    """The cases for each identity."""

    def setUp(self):
        super().setUp()
        self.server, self.token = CloudStore(self, self.kind, smallest_part=64), Path(self.folder, 'token')
        self.token.write_text(POD_TOKEN + '\n')
        resolve = socket.getaddrinfo

        def only_the_mock(host, port, *options):
            self.assertEqual(self.server.server_address, (host, port))
            return resolve(host, port, *options)

        self.enter(mock.patch.object(socket, 'getaddrinfo', only_the_mock))
        self.enter(mock.patch.dict(os.environ, self.server.variables(self.identity, str(self.token)), clear=True))
        self.enter(mock.patch.object(cloud_session, 'time', types.SimpleNamespace(monotonic=lambda: self.server.now)))
        self.enter(mock.patch.object(object_store, 'PART_BYTES', 64))
        cloud_session.session_for.cache_clear()
        self.path = object_store.Store({'type': self.kind, 'bucket': 'backups', 'endpoint': self.server.endpoint,
                                        'path': 'orders', 'pathStyle': True,
                                        **({'region': 'auto'} if self.kind == 's3' else {})}, attempts=2)

    def transfer(self):
        self.path.upload('a', [CONTENT])
        self.assertEqual(CONTENT, b''.join(self.path.download('a')))

    def use_everything(self):
        self.path.claim('me')
        self.transfer()
        self.server.uploads['orders/old'], self.server.initiated['orders/old'] = {}, '2020'
        self.path.abort_abandoned('')
        self.path.delete(self.path.list()[0])

    def test_needs_one_session_for_all_threads_and_paths(self):
        self.path.workers = 4
        self.transfer()
        self.path.at('other').list()
        self.assertEqual(1, len(self.server.sessions))

    def test_is_renewed_in_time_during_a_transfer_of_hours_with_a_rotated_token(self):
        self.path.list()
        self.server.request_seconds, self.server.pod_token = 600, 'rotated'
        self.token.write_text('rotated')
        self.transfer()
        self.assertGreater(self.server.now, 10 * LIFETIME)
        self.assertEqual(0, self.server.rejected)

    def test_replaces_a_revoked_session_without_a_failed_attempt(self):
        self.path.client.attempts = 1
        self.path.list()
        self.server.sessions.clear()
        self.transfer()

    def test_outlasts_an_outage_of_the_token_service_while_the_session_is_valid(self):
        self.path.list()
        self.server.token_status, self.server.now = 503, LIFETIME - 10
        self.transfer()
        self.server.now = LIFETIME
        self.assertRaisesRegex(s3_client.Unavailable, 'token service', self.path.list)
        self.server.token_status = 200
        self.transfer()

    def test_is_named_without_its_token_if_it_is_rejected_during_an_upload_which_changes_nothing(self):
        self.transfer()
        self.server.token_status, self.server.request_seconds = 403, 600
        with self.assertRaisesRegex(PermissionError, '403 not trusted.*trusts the ServiceAccount') as raised:
            self.path.upload('a', [CONTENT[::-1]])
        self.assertNotIn(POD_TOKEN, str(raised.exception))
        self.assertEqual({'orders/a': CONTENT}, self.server.objects)

    def test_reports_a_response_without_credentials(self):
        for text in ('', '<html/>', '[]', '{}'):
            self.server.issue = mock.Mock(return_value=(200, text))
            self.assertRaisesRegex(s3_client.Unavailable, 'returned no credentials', self.path.list)

    def test_uses_exactly_the_actions_of_the_manual(self):
        self.use_everything()
        self.assertEqual(POLICIES[self.kind], self.server.used)

    def test_names_each_denied_action_unless_it_only_frees_abandoned_parts(self):
        for action in POLICIES[self.kind]:
            self.server.allowed, self.server.objects = POLICIES[self.kind] - {action}, {}
            if 'multipart' in action.lower() and 'create' not in action:
                self.use_everything()
            else:
                self.assertRaisesRegex(OSError, action + ' ', self.use_everything)


class Irsa(Identity, StoreTest):
    kind, identity = 's3', 'irsa'

    def test_calls_nothing_in_a_pod_without_an_identity(self):
        del os.environ['AWS_WEB_IDENTITY_TOKEN_FILE']
        self.assertRaisesRegex(OSError, 'no identity.*delete the pod', self.path.list)
        self.assertEqual([], self.server.requests)


class PodIdentity(Identity, StoreTest):
    kind, identity = 's3', 'pod-identity'


class WorkloadIdentity(Identity, StoreTest):
    kind, identity = 'gcs', 'google'
