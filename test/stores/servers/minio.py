"""MinIO with a versioned bucket. A mock of EKS Pod Identity hands out its sessions, with the policy of the manual."""
import contextlib
import json
import secrets
import shutil

import boto3
import https
from backups.cloud_store import S3_POLICY
from containers import CERTIFICATE, KEY, RUN, WORK, eventually, folder
from servers import BUCKET, get, start
from servers.s3 import S3
from werkzeug import Request, Response

PORT = 9000
URL = 'https://127.0.0.1:%d' % PORT


class Server(S3):
    role = 'pod-identity'
    props = {'bucket': BUCKET, 'region': 'us-east-1', 'endpoint': 'https://minio.test:%d' % PORT}
    right, wrong = ({'token': secrets.token_hex()} for _ in range(2))

    def __init__(self, stack):
        password, certificates = secrets.token_hex(16), folder(RUN / 'minio-tls')
        shutil.copy(CERTIFICATE, certificates / 'public.crt')
        shutil.copy(KEY, certificates / 'private.key')
        start(stack, 'minio', [WORK / 'minio/bin/minio', 'server', '--address=127.0.0.1:%d' % PORT,
                               '--certs-dir', certificates, folder(RUN / 'minio')],
              MINIO_ROOT_USER='root', MINIO_ROOT_PASSWORD=password, MINIO_BROWSER='off', MINIO_UPDATE='off',
              MINIO_SCANNER_SPEED='fastest')
        eventually(lambda: get(URL + '/minio/health/cluster').ok)
        self.create_bucket(PORT, 'root', password)
        self.client.put_bucket_versioning(Bucket=BUCKET, VersioningConfiguration={'Status': 'Enabled'})
        self.sts = boto3.client('sts', 'us-east-1', endpoint_url=URL, verify=str(CERTIFICATE),
                                aws_access_key_id='root', aws_secret_access_key=password)
        self.policy = S3_POLICY.replace('acme-backups', BUCKET).replace('/shop/', '/')
        self.session = self.session_with(self.policy)
        port = https.serve(stack, Request.application(self.agent), tls=False)
        self.identity = {'AWS_CONTAINER_CREDENTIALS_FULL_URI': 'http://127.0.0.1:%d/v1/credentials' % port}

    def session_with(self, policy):
        keys = self.sts.assume_role(RoleArn='arn:minio:iam:::role/any', RoleSessionName='backups', Policy=policy,
                                    DurationSeconds=12 * 3600)['Credentials']
        return {'AccessKeyId': keys['AccessKeyId'], 'SecretAccessKey': keys['SecretAccessKey'],
                'Token': keys['SessionToken'], 'Expiration': keys['Expiration'].strftime('%Y-%m-%dT%H:%M:%SZ')}

    def agent(self, request):
        if request.headers.get('Authorization') != self.right['token']:
            return Response('InvalidTokenException', 400)
        return Response(json.dumps(self.session))

    @contextlib.contextmanager
    def denying(self, action):
        complete, self.session = self.session, self.session_with(self.policy.replace('"%s", ' % action, ''))
        try:
            yield
        finally:
            self.session = complete

    def delete(self, keys):
        for key in keys:
            self.client.delete_object(Bucket=BUCKET, Key=key)

    def purge(self, prefix):
        found = self.client.list_object_versions(Bucket=BUCKET, Prefix=prefix)
        for one in found['Versions'] + found['DeleteMarkers']:
            self.client.delete_object(Bucket=BUCKET, Key=one['Key'], VersionId=one['VersionId'])

    def expire(self, keys):
        """The shortest age in a lifecycle rule is a day, so these have a date in the past."""
        def versions():
            found = self.client.list_object_versions(Bucket=BUCKET, Prefix=keys[0].partition('/')[0])['Versions']
            return {one['VersionId'] for one in found if one['IsLatest'] and one['Key'] in keys}

        rules = [{'Status': 'Enabled', 'Filter': {'Prefix': key}, 'Expiration': {'Date': '2020-01-01'}} for key in keys]
        before = versions()
        self.client.put_bucket_lifecycle_configuration(Bucket=BUCKET, LifecycleConfiguration={'Rules': rules})
        eventually(lambda: not before & versions())
        self.client.delete_bucket_lifecycle(Bucket=BUCKET)
