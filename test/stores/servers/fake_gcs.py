"""The emulator of Google Cloud Storage."""
import base64
import contextlib
import http.client
import json

import https
from containers import RUN, WORK, eventually, folder
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa
from servers import BUCKET, get, start
from werkzeug import Request, Response

PORT = 4080


def forward(request):
    """pgBackRest takes the ID of an upload from a header that the emulator lacks."""
    with contextlib.closing(http.client.HTTPConnection('127.0.0.1', PORT)) as connection:
        connection.request(request.method, request.environ['RAW_URI'], request.get_data(), dict(request.headers))
        response = connection.getresponse()
        headers = {name: value for name, value in response.getheaders() if name not in ('Date', 'Transfer-Encoding')}
        headers['X-GUploader-UploadID'] = headers.get('Location', '').partition('upload_id=')[2]
        return Response(response.read(), response.status, headers)


class Server:
    """fake-gcs-server accepts every token, and issues none. `token` does that, for a signature by the right key."""
    type, role = 'gcs', None
    props = {'bucket': BUCKET, 'endpoint': 'https://gcs.test:4443'}
    objects = 'http://127.0.0.1:%d/storage/v1/b/%s/o' % (PORT, BUCKET)

    def __init__(self, stack):
        self.key, other = (rsa.generate_private_key(65537, 2048) for _ in range(2))
        self.token_uri = 'https://tokens.test:%d/token' % https.serve(stack, Request.application(self.token))
        self.right, self.wrong = self.key_file(self.key), self.key_file(other)
        folder(RUN / 'gcs' / BUCKET)
        start(stack, 'gcs', [WORK / 'gcs/fake-gcs-server', '-backend=memory', '-data=gcs', '-host=127.0.0.1',
                             '-scheme=http', '-port=%d' % PORT])
        eventually(lambda: get(self.objects).ok)
        https.serve(stack, Request.application(forward), 4443)

    def key_file(self, key):
        pem = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8,
                                serialization.NoEncryption())
        return {'key.json': json.dumps({'type': 'service_account', 'client_email': 'backups@acme.test',
                                        'private_key': pem.decode(), 'token_uri': self.token_uri})}

    def token(self, request):
        signed, _, signature = request.form['assertion'].encode().rpartition(b'.')
        try:
            self.key.public_key().verify(base64.urlsafe_b64decode(signature + b'=='), signed, padding.PKCS1v15(),
                                         hashes.SHA256())
        except InvalidSignature:
            return Response(json.dumps({'error': 'invalid_grant', 'error_description': 'Invalid JWT Signature.'}), 400)
        return Response(json.dumps({'access_token': 'any', 'token_type': 'Bearer', 'expires_in': 3599}))

    def keys(self, prefix):
        return [entry['name'] for entry in get(self.objects, prefix=prefix).json().get('items', [])]

    def read(self, key):
        return get('%s/%s' % (self.objects, key), alt='media').content
