"""A store that takes only temporary credentials and has a policy, with the three token services on the same port."""
import json
import re
import secrets
import time
from pathlib import Path
from urllib.parse import parse_qsl

from backups.strict_store import Refused, StrictStore

ROLE, POD_TOKEN = 'arn:aws:iam::123456789012:role/backups', 'token-of-the-pod'
MANUAL = (Path(__file__).parents[3] / 'docs/reference/bucket-policies.md').read_text()
S3_POLICY = re.search(r'```json(.*?)```', MANUAL, re.S)[1]
POLICIES = {'s3': set(re.findall(r'"(s3:\w+)"', S3_POLICY)), 'gcs': set(re.findall(r'- (storage\.\S+)', MANUAL))}
# By the method, whether there is a key, and whether it is about a multipart upload.
ACTIONS = {
    ('GET', False, False): {'s3': 's3:ListBucket', 'gcs': 'storage.objects.list'},
    ('GET', False, True): {'s3': 's3:ListBucketMultipartUploads', 'gcs': 'storage.multipartUploads.list'},
    ('GET', True, False): {'s3': 's3:GetObject', 'gcs': 'storage.objects.get'},
    ('PUT', True, False): {'s3': 's3:PutObject', 'gcs': 'storage.objects.create'},
    ('PUT', True, True): {'s3': 's3:PutObject', 'gcs': 'storage.multipartUploads.create'},
    ('POST', True, True): {'s3': 's3:PutObject', 'gcs': 'storage.multipartUploads.create'},
    ('DELETE', True, False): {'s3': 's3:DeleteObject', 'gcs': 'storage.objects.delete'},
    ('DELETE', True, True): {'s3': 's3:AbortMultipartUpload', 'gcs': 'storage.multipartUploads.abort'},
}
LIFETIME = 3600


class CloudStore(StrictStore):
    def __init__(self, test, kind, **options):
        super().__init__(test, **options)
        self.kind, self.allowed, self.used = kind, POLICIES[kind], set()
        # the expiry of each session on the clock `now`, which each request advances
        self.sessions, self.now, self.request_seconds, self.rejected = {}, 0, 0, 0
        self.pod_token, self.token_status = POD_TOKEN, 200

    def variables(self, identity, token_file):
        """Points every token service at this server."""
        return {'AWS_ENDPOINT_URL_STS': self.endpoint + '/tokens/sts',
                'GCE_METADATA_HOST': '127.0.0.1:%d' % self.server_port,
                **{'irsa': {'AWS_ROLE_ARN': ROLE, 'AWS_WEB_IDENTITY_TOKEN_FILE': token_file},
                   'pod-identity': {'AWS_CONTAINER_CREDENTIALS_FULL_URI': self.endpoint + '/tokens/agent',
                                    'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE': token_file}}.get(identity, {})}

    def respond(self, method, key, query, headers, body):
        if key in ('sts', 'agent', 'v1/instance/service-accounts/default/token'):
            status, text = self.issue(key, headers, dict(parse_qsl(body.decode())))
            return status, {}, text.encode()
        self.check_session(method, headers)
        self.now += self.request_seconds
        action = ACTIONS[method, bool(key), 'uploads' in query or 'uploadId' in query][self.kind]
        self.used.add(action)
        if action not in self.allowed:
            details = '<Details>no %s access</Details>' % action if self.kind == 'gcs' else ''
            return 403, {}, ('<Error><Code>AccessDenied</Code>%s</Error>' % details).encode()
        return super().respond(method, key, query, headers, body)

    def check_session(self, method, headers):
        session, refusal = headers['x-amz-security-token'], Refused(400, 'ExpiredToken')
        if self.kind == 'gcs':
            session, refusal = headers['authorization'].partition('Bearer ')[2], Refused(401, 'AuthenticationRequired')
            if any(name.startswith('x-amz-') for name in headers) or (method == 'PUT' and headers['if-none-match']):
                raise Refused(400, 'InvalidArgument')
        if self.now >= self.sessions.get(session, 0):
            self.rejected += 1
            raise refusal

    def issue(self, service, headers, form):
        is_trusted = {'sts': (form.get('RoleArn'), form.get('WebIdentityToken')) == (ROLE, self.pod_token),
                      'agent': headers.get('authorization') == self.pod_token,
                      }.get(service, headers['metadata-flavor'] == 'Google')
        if not is_trusted or self.token_status != 200:
            sent = form.get('WebIdentityToken') or headers['authorization']
            return self.token_status if is_trusted else 403, 'not trusted: %s' % sent
        session = secrets.token_hex()
        self.sessions[session] = self.now + LIFETIME
        keys = {'AccessKeyId': 'id', 'SecretAccessKey': 'secret',
                'Expiration': time.strftime('%Y-%m-%dT%H:%M:%S.123Z', time.gmtime(time.time() + LIFETIME))}
        if service == 'sts':
            fields = ''.join('<{0}>{1}</{0}>'.format(*field) for field in {**keys, 'SessionToken': session}.items())
            return 200, '<Response xmlns="sts"><Result><Credentials>%s</Credentials></Result></Response>' % fields
        return 200, json.dumps({**keys, 'Token': session} if service == 'agent'
                               else {'access_token': session, 'expires_in': LIFETIME})
