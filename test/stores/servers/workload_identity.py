"""The tests' own mocks of Google's XML API and of the metadata server, with the role of the manual."""
import secrets
import types

import https
from backups.cloud_store import CloudStore
from containers import CERTIFICATE, KEY, RUN
from servers import BUCKET
from werkzeug import Request, Response


class Server:
    """A pod sends no token to the metadata server, so this one looks at the credentials of the running `cluster`."""
    type, role = 'gcs', 'backups@my-project.iam.gserviceaccount.com'
    right, wrong = ({'token': secrets.token_hex()} for _ in range(2))

    def __init__(self, stack):
        pem = RUN / 'google.pem'
        pem.write_text(CERTIFICATE.read_text() + KEY.read_text())
        self.store = CloudStore(types.SimpleNamespace(addCleanup=stack.callback), 'gcs', certificate_file=pem)
        self.props = {'bucket': BUCKET, 'endpoint': 'https://gcs.test:%d' % self.store.server_port}
        port = https.serve(stack, Request.application(self.token), tls=False)
        self.identity = {'GCE_METADATA_HOST': '127.0.0.1:%d' % port}

    def token(self, request):
        if self.cluster.secret('keys') != self.right:
            return Response('Unable to generate access token', 403)
        status, text = self.store.issue('metadata', request.headers, {})
        return Response(text, status)

    def keys(self, prefix):
        return [key for key in list(self.store.objects) if key.startswith(prefix)]

    def read(self, key):
        return self.store.objects[key]
