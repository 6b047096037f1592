"""Requests to an S3 bucket, or to the XML API of Google Cloud Storage, which takes a token in place of the signature.

https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
"""
import base64
import email.utils
import functools
import hashlib
import hmac
import http.client
import os
import socket
import time
from typing import BinaryIO, Dict, Iterator, NamedTuple, Optional, Union
from urllib.parse import quote, urlsplit
from xml.etree import ElementTree

from ...common.retries import retry
from .byte_streams import chunks
from .cloud_session import session_for
from .connections import Connections

RETRY_SECONDS = 2
# The pauses after failures, in RETRY_SECONDS: six minutes. A store that has never responded gets only the first ones.
BACK_OFF = (1, 1, 1, 2, 5, 5, *[15] * 11)
FIRST_ATTEMPTS = 4
# With a timeout of 30 s, an upload needs 70 kbit/s.
WRITE_BYTES = 256 << 10
# Error codes that are temporary, although their status is 4xx.
TEMPORARY_CODES = ('RequestTimeout', 'ConditionalRequestConflict')
# The store doesn't accept the credentials at all.
CREDENTIAL_CODES = ('InvalidAccessKeyId', 'SignatureDoesNotMatch', 'ExpiredToken', 'InvalidToken', 'InvalidTokenId',
                    'AuthenticationRequired')
# What to do about other error codes.
ADVICE = {
    'MaxVersionsExceeded': 'add a lifecycle rule for noncurrent versions to the bucket',
    'NoSuchBucket': 'correct the store\'s bucket, or create it',
    'PermanentRedirect': 'correct the store\'s region', 'AuthorizationHeaderMalformed': 'correct the store\'s region',
}

# A file is sent from its beginning, without being loaded into memory.
Body = Union[bytes, BinaryIO]


class Unavailable(OSError):
    """A failure after which the same request can succeed."""


class Rejected(OSError):
    def __init__(self, message: str, status: int, code: Optional[str]) -> None:
        super().__init__(message)
        self.status, self.code = status, code


class Response(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes


class S3Client:
    def __init__(self, config: dict, attempts: Optional[int], timeout: float) -> None:
        self.config, self.attempts, self.timeout = config, attempts, timeout
        url = urlsplit(config['endpoint'])
        self.host, self.root = (url.netloc, '/' + config['bucket']) if config.get('pathStyle') else (config['bucket'] + '.' + url.netloc, '')
        self.connections = Connections(self.host, url.scheme == 'https', config.get('caFile'), timeout)
        self.has_responded = False
        self.is_google = config.get('type') == 'gcs'
        self.session = (None if 'credentialsFolder' in config
                        else session_for(config.get('type'), config.get('region'), config.get('caFile')))
        # a short program with many requests sets the result of `credentials`, which a session ignores
        self.fixed_keys: Optional[Dict[str, str]] = None

    def request(self, method: str, key: str, query: Optional[dict] = None, body: Body = b'',
                headers: Optional[dict] = None) -> Response:
        """Retries temporary failures. Raises Unavailable or Rejected."""
        path = quote(self.root + '/' + key if key else self.root or '/')
        encoded = '&'.join('%s=%s' % (name, quote(str(value), safe='')) for name, value in sorted((query or {}).items()))
        attempts = self.attempts or (len(BACK_OFF) + 1 if self.has_responded else FIRST_ATTEMPTS)
        factors = iter(BACK_OFF)
        try:
            response = retry(lambda: checked(method, path, self.send(method, path, encoded, body, headers or {})), attempts=attempts,
                             seconds=RETRY_SECONDS, pause=lambda seconds: time.sleep(seconds * next(factors, 1)), errors=Unavailable)
        except Unavailable:
            self.has_responded = False
            raise
        except Rejected as error:
            advice = self.advice(error.code or '', action_of(method, key, query or {}))
            raise Rejected(str(error) + (' (%s)' % advice if advice else ''), error.status, error.code) from None
        self.has_responded = True
        return response

    def advice(self, code: str, action: str) -> Optional[str]:
        subject = 'role of the store\'s account' if self.session else 'keys in the Secret of the store\'s credentials'
        if code == 'AccessDenied':
            # Google's message names the permission
            return 'check the %s, and allow %s for this bucket and path' % (subject, 'it' if self.is_google else action)
        return 'correct the ' + subject if code in CREDENTIAL_CODES else ADVICE.get(code)

    def send(self, method: str, path: str, query: str, body: Body, headers: Dict[str, str]) -> Response:
        if not self.session:
            return self.send_with(self.fixed_keys or self.credentials(), method, path, query, body, headers)
        keys = self.credentials()
        response = self.send_with(keys, method, path, query, body, headers)
        if response.status not in (400, 401, 403):
            return response
        # a session can end early, for example if it is revoked
        self.session.discard(keys)
        return self.send_with(self.credentials(), method, path, query, body, headers)

    def send_with(self, keys: Dict[str, str], method: str, path: str, query: str, body: Body,
                  headers: Dict[str, str]) -> Response:
        headers = {**headers, 'host': self.host, **content_headers(method, body)}
        if 'bearer-token' in keys:
            del headers['x-amz-content-sha256']
            headers.update(authorization='Bearer ' + keys['bearer-token'], date=email.utils.formatdate(usegmt=True))
        else:
            headers['x-amz-date'] = time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())
            if 'session-token' in keys:
                headers['x-amz-security-token'] = keys['session-token']
            headers['authorization'] = authorization(method, path, query, headers, self.config['region'], keys)
        if body:
            # not signed, because proxies may change it. Without it, the body would be sent in chunks, which S3 rejects.
            headers['content-length'] = str(len(body) if isinstance(body, bytes) else body.seek(0, os.SEEK_END))
        message = (method, path + ('?' + query if query else ''), body, headers)
        # the store may have closed a kept connection, and all but a POST can be repeated
        kept = None if method == 'POST' else self.connections.kept()
        if kept:
            try:
                return self.exchange(kept, *message)
            except Unavailable as error:
                if isinstance(error.__context__, socket.timeout):
                    raise
        return self.exchange(self.connections.new(), *message)

    def exchange(self, connection: http.client.HTTPConnection, method: str, target: str, body: Body, headers: Dict[str, str]) -> Response:
        try:
            connection.request(method, target, writes(body) if body else None, headers)
            response = connection.getresponse()
            content = response.read()
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            raise Unavailable('can\'t reach the store %s: %s' % (self.host, str(error) or repr(error))) from None
        if response.status < 500:
            self.connections.keep(connection)
        else:
            connection.close()
        return Response(response.status, response.headers, content)

    def credentials(self) -> Dict[str, str]:
        """Read for each request, so that rotated keys need no restart."""
        if self.session:
            try:
                return self.session.credentials(self.timeout)
            except ConnectionError as error:
                raise Unavailable(str(error)) from None
        keys = {}
        for name in ('access-key-id', 'secret-access-key', 'session-token'):
            path = os.path.join(self.config['credentialsFolder'], name)
            if name != 'session-token' or os.path.exists(path):
                keys[name] = ''.join(read_secret(path).decode().split())
        return keys


def action_of(method: str, key: str, query: dict) -> str:
    """Returns the action that a policy has to allow for a request."""
    if not key:
        return 's3:ListBucketMultipartUploads' if 'uploads' in query else 's3:ListBucket'
    if method in ('PUT', 'POST'):
        return 's3:PutObject'
    return 's3:AbortMultipartUpload' if 'uploadId' in query else 's3:%sObject' % method.capitalize()


def read_secret(path: str) -> bytes:
    """The Secrets are mounted as optional, so a missing one shows only here."""
    try:
        with open(path, 'rb') as file:
            return file.read()
    except FileNotFoundError:
        raise FileNotFoundError('the Secret with the key %s is missing, or lacks this key: create it in this namespace'
                                % os.path.basename(path)) from None


def pieces(body: Body) -> Iterator[bytes]:
    if isinstance(body, bytes):
        yield body
    else:
        body.seek(0)
        yield from chunks(body)


def writes(body: Body) -> Iterator[bytes]:
    """A socket's timeout covers a whole write, so a large one would fail on a slow link while data flows."""
    for piece in pieces(body):
        yield from (piece[start:start + WRITE_BYTES] for start in range(0, len(piece), WRITE_BYTES))


def content_headers(method: str, body: Body) -> Dict[str, str]:
    """A bucket with Object Lock rejects every upload without Content-MD5, although the signature has a SHA-256."""
    # without this argument, MD5 fails in FIPS mode
    sha256, md5 = hashlib.sha256(), hashlib.md5(usedforsecurity=False)
    for piece in pieces(body):
        sha256.update(piece)
        md5.update(piece)
    headers = {'x-amz-content-sha256': sha256.hexdigest()}
    if body or method == 'PUT':
        headers['content-md5'] = base64.b64encode(md5.digest()).decode()
    return headers


def authorization(method: str, path: str, query: str, headers: Dict[str, str], region: str, keys: Dict[str, str]) -> str:
    """Signs all headers, whose names must be in lower case."""
    names = sorted(headers)
    lines = [method, path, query, *('%s:%s' % (name, headers[name]) for name in names), '', ';'.join(names), headers['x-amz-content-sha256']]
    scope = [headers['x-amz-date'][:8], region, 's3', 'aws4_request']
    to_sign = ['AWS4-HMAC-SHA256', headers['x-amz-date'], '/'.join(scope), hashlib.sha256('\n'.join(lines).encode()).hexdigest()]
    signature = hmac.digest(signing_key(keys['secret-access-key'], *scope), '\n'.join(to_sign).encode(), 'sha256')
    return 'AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s' % (
        keys['access-key-id'], '/'.join(scope), ';'.join(names), signature.hex())


@functools.lru_cache(maxsize=2)
def signing_key(secret: str, *scope: str) -> bytes:
    key = ('AWS4' + secret).encode()
    for part in scope:
        key = hmac.digest(key, part.encode(), 'sha256')
    return key


def checked(method: str, path: str, response: Response) -> Response:
    """The completion of a multipart upload can fail with the status 200, which is sent before the result is known."""
    status = response.status
    if status < 300 and (method != 'POST' or parse(response).tag.endswith('Result')):
        return response
    error = parse(response)
    code = error.findtext('{*}Code')
    reason = ': '.join(filter(None, (code, error.findtext('{*}Message'), error.findtext('{*}Details'))))
    message = 'the store rejects %s %s: %d %s' % (method, path, status, reason)
    if status in (200, 408, 429, 500, 502, 503, 504) or code in TEMPORARY_CODES:
        raise Unavailable(message)
    raise Rejected(message, status, code)


def parse(response: Response) -> ElementTree.Element:
    try:
        return ElementTree.fromstring(response.body.strip())
    except ElementTree.ParseError:
        return ElementTree.Element('Error')
