"""An S3 store on loopback with the rules of Amazon S3, of a bucket with Object Lock, and of Cloudflare R2 together."""
import base64
import hashlib
import http.server
import re
import ssl
import subprocess
import threading
from pathlib import Path
from urllib.parse import parse_qsl, unquote, urlsplit
from xml.sax.saxutils import escape

MAX_PARTS = 10_000


def certificate(folder, name):
    """Returns a file with a self-signed certificate for loopback, and its key. Older releases of pgBackRest read only DNS names."""
    file = str(Path(folder, name + '.pem'))
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes',
                    '-subj', '/CN=' + name, '-addext', 'subjectAltName=IP:127.0.0.1,DNS:127.0.0.1', '-keyout', file, '-out', file],
                   check=True, capture_output=True)
    return file


class Refused(Exception):
    """The status and the error code."""


class StrictStore(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, test, certificate_file=None, smallest_part=5 << 20):
        super().__init__(('127.0.0.1', 0), Handler)
        self.objects, self.uploads, self.requests, self.smallest_part = {}, {}, [], smallest_part
        # the numbers of the parts whose first attempt fails
        self.failing = set()
        # when each unfinished upload began, and all accepted sockets
        self.initiated, self.sockets = {}, []
        if certificate_file:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate_file)
            self.socket = context.wrap_socket(self.socket, server_side=True)
        self.endpoint = '%s://127.0.0.1:%d' % ('https' if certificate_file else 'http', self.server_port)
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def verify_request(self, request, _address):
        self.sockets.append(request)
        return True

    def handle_error(self, *_):
        """Clients that distrust the certificate drop the connection."""

    def respond(self, method, key, query, headers, body):
        """Returns the status, the headers and the body."""
        self.check_content(method, query, headers, body)
        if 'uploads' in query or 'uploadId' in query:
            return self.multipart(method, key, query, body)
        if 'delete' in query:
            for name in re.findall('<Key>(.*?)</Key>', body.decode()):
                self.objects.pop(name, None)
            return 200, {}, b'<DeleteResult/>'
        if not key:
            return 200, {}, self.listing(query.get('prefix', ''), query.get('delimiter'), query.get('start-after', '')).encode()
        if method == 'PUT':
            if (headers['if-none-match'] or headers['x-goog-if-generation-match']) and key in self.objects:
                raise Refused(412, 'PreconditionFailed')
            self.objects[key] = body
            return 200, {}, b''
        if method == 'DELETE':
            self.objects.pop(key, None)
            return 204, {}, b''
        if key not in self.objects:
            raise Refused(404, 'NoSuchKey')
        content = self.objects[key]
        if not headers['range']:
            return 200, {}, content
        first, last = headers['range'][len('bytes='):].split('-')
        first, last = int(first), min(int(last or len(content)), len(content) - 1)
        if first > last:
            raise Refused(416, 'InvalidRange')
        return 206, {'Content-Range': 'bytes %d-%d/%d' % (first, last, len(content))}, content[first:last + 1]

    @staticmethod
    def check_content(method, query, headers, body):
        if headers['transfer-encoding'] or (method == 'PUT' and not headers['content-length']):
            raise Refused(411, 'MissingContentLength')
        is_signed = not headers.get('authorization', '').startswith('Bearer ')
        if is_signed and headers['x-amz-content-sha256'] != hashlib.sha256(body).hexdigest():
            raise Refused(400, 'XAmzContentSHA256Mismatch')
        if (method == 'PUT' or 'delete' in query) and not headers['content-md5']:
            raise Refused(400, 'InvalidRequest')
        if headers['content-md5'] not in (None, base64.b64encode(hashlib.md5(body).digest()).decode()):
            raise Refused(400, 'BadDigest')

    def multipart(self, method, key, query, body):
        if method == 'GET':
            upload = '<Upload><Key>%s</Key><UploadId>u</UploadId><Initiated>%s</Initiated></Upload>'
            uploads = [upload % (name, self.initiated.get(name, '')) for name in self.uploads if name.startswith(query['prefix'])]
            return 200, {}, ('<ListMultipartUploadsResult>%s</ListMultipartUploadsResult>' % ''.join(uploads)).encode()
        if 'uploads' in query:
            self.uploads[key] = {}
            return 200, {}, b'<InitiateMultipartUploadResult><UploadId>u</UploadId></InitiateMultipartUploadResult>'
        if method == 'PUT':
            number = int(query['partNumber'])
            if number > MAX_PARTS:
                raise Refused(400, 'InvalidArgument')
            if number in self.failing:
                self.failing.remove(number)
                raise Refused(503, 'SlowDown')
            self.uploads[key][number] = body
            return 200, {}, b''
        if method == 'POST':
            parts = [self.uploads[key][int(number)] for number in re.findall(rb'<PartNumber>(\d+)', body)]
            if any(len(part) < self.smallest_part for part in parts[:-1]):
                raise Refused(400, 'EntityTooSmall')
            if len({len(part) for part in parts[:-1]}) > 1 or len(parts[-1]) > len(parts[0]):
                raise Refused(400, 'InvalidPart')
            self.objects[key] = b''.join(parts)
        del self.uploads[key]
        return 200, {}, b'<CompleteMultipartUploadResult><ETag>"e"</ETag></CompleteMultipartUploadResult>'

    def listing(self, prefix, delimiter, after=''):
        keys = sorted(key for key in self.objects if key.startswith(prefix) and key > after)
        nested = {key for key in keys if delimiter and delimiter in key[len(prefix):]}
        folders = sorted({key[:key.index(delimiter, len(prefix)) + 1] for key in nested})
        file = '<Contents><Key>%s</Key><Size>%d</Size><LastModified>2026-01-01T00:00:00.000Z</LastModified></Contents>'
        return '<ListBucketResult><IsTruncated>false</IsTruncated>%s%s</ListBucketResult>' % (
            ''.join(file % (escape(key), len(self.objects[key])) for key in keys if key not in nested),
            ''.join('<CommonPrefixes><Prefix>%s</Prefix></CommonPrefixes>' % escape(folder) for folder in folders))


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = 'HTTP/1.1', True

    def serve(self):
        url, body = urlsplit(self.path), self.rfile.read(int(self.headers['content-length'] or 0))
        key, query = unquote(url.path)[1:].partition('/')[2], dict(parse_qsl(url.query, keep_blank_values=True))
        self.server.requests.append('%s %s' % (self.command, url.path))
        try:
            status, headers, content = self.server.respond(self.command, key, query, self.headers, body)
        except Refused as error:
            status, headers, content = error.args[0], {}, ('<Error><Code>%s</Code></Error>' % error.args[1]).encode()
        self.send_response(status)
        common = {'ETag': '"e"', 'Content-Length': len(content), 'Last-Modified': 'Thu, 01 Jan 2026 00:00:00 GMT'}
        for header in {**common, **headers}.items():
            self.send_header(*header)
        self.end_headers()
        if self.command != 'HEAD':
            self.wfile.write(content)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = serve

    def log_message(self, *_):
        pass
