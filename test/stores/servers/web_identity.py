"""The emulators of STS and S3."""
import io
import secrets

import https
from moto.server import create_backend_app
from servers import BUCKET
from servers.s3 import S3
from werkzeug import Request, Response


class Server(S3):
    """moto accepts every token, so `check` admits only the right one to STS, and only its sessions to S3."""
    role = 'arn:aws:iam::123456789012:role/backups'
    props = {'bucket': BUCKET, 'region': 'eu-central-1', 'endpoint': 'https://s3.moto.test', 'pathStyle': False}
    identity = {'AWS_ENDPOINT_URL_STS': 'https://sts.moto.test'}
    right, wrong = ({'token': secrets.token_hex()} for _ in range(2))

    def __init__(self, stack):
        self.sts, self.s3, self.issued = create_backend_app('sts'), create_backend_app('s3'), ''
        https.serve(stack, Request.application(self.check), 443)
        self.create_bucket(https.serve(stack, self.s3), 'any', 'any')

    def check(self, request):
        if not request.host.startswith('sts.'):
            session = '<SessionToken>%s<' % request.headers.get('x-amz-security-token')
            return self.s3 if session in self.issued else Response('<Error><Code>AccessDenied</Code></Error>', 403)
        request.environ['wsgi.input'] = io.BytesIO(request.get_data())
        if [request.values.get(name) for name in ('RoleArn', 'WebIdentityToken')] != [self.role, self.right['token']]:
            return Response('<ErrorResponse><Error><Code>InvalidIdentityToken</Code></Error></ErrorResponse>', 400)
        response = Response.from_app(self.sts, request.environ, buffered=True)
        self.issued += response.get_data(as_text=True)
        return response
