"""Gets temporary credentials for the pod's cloud identity. The variables are those of the clouds' own SDKs.

Raises ConnectionError if another attempt can succeed, and otherwise another OSError.
"""
import calendar
import contextlib
import http.client
import json
import os
import re
import time
from pathlib import Path
from typing import Dict, NamedTuple, Optional
from urllib.parse import urlencode, urlsplit
from xml.etree import ElementTree

from ..aws_partitions import sts_host
from .connections import tls_context

GOOGLE_HOST, GOOGLE_PATH = 'metadata.google.internal', '/computeMetadata/v1/instance/service-accounts/default/token'
# STS sends these with the status 400.
TEMPORARY_CODES = ('IDPCommunicationError', 'Throttling')
MAX_REASON_LENGTH, MAX_SESSION_NAME_LENGTH = 250, 64


class Grant(NamedTuple):
    """`keys` has the names of a store's Secret, or only `bearer-token`. `seconds`: how long they remain valid."""
    keys: Dict[str, str]
    seconds: float


def fetch(location: dict, timeout: float) -> Grant:
    try:
        if location.get('type') == 'gcs':
            return from_metadata_server(timeout)
        if 'AWS_CONTAINER_CREDENTIALS_FULL_URI' in os.environ:
            return from_pod_identity_agent(timeout)
        if 'AWS_WEB_IDENTITY_TOKEN_FILE' in os.environ:
            return from_sts(location, timeout)
    except (KeyError, TypeError, ValueError, ElementTree.ParseError) as error:
        # the error's text could quote a token
        raise ConnectionError('the token service has returned no credentials (%s)' % type(error).__name__) from None
    raise PermissionError('EKS has given this pod no identity: check the role of the store\'s account, or the Pod '
                          'Identity association of the pod\'s ServiceAccount, and then delete the pod')


def from_metadata_server(timeout: float) -> Grant:
    url = 'http://' + os.environ.get('GCE_METADATA_HOST', GOOGLE_HOST) + GOOGLE_PATH
    found = json.loads(call(url, {'Metadata-Flavor': 'Google'}, timeout))
    return Grant({'bearer-token': found['access_token']}, float(found['expires_in']))


def from_pod_identity_agent(timeout: float) -> Grant:
    token = Path(os.environ['AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE']).read_text().strip()
    found = json.loads(call(os.environ['AWS_CONTAINER_CREDENTIALS_FULL_URI'], {'Authorization': token}, timeout, token))
    return aws_grant(found, found['Token'])


def from_sts(location: dict, timeout: float) -> Grant:
    token = Path(os.environ['AWS_WEB_IDENTITY_TOKEN_FILE']).read_text().strip()
    form = urlencode({'Action': 'AssumeRoleWithWebIdentity', 'Version': '2011-06-15', 'WebIdentityToken': token,
                      'RoleArn': os.environ['AWS_ROLE_ARN'],
                      'RoleSessionName': os.environ.get('HOSTNAME', 'backup')[:MAX_SESSION_NAME_LENGTH]})
    url = os.environ.get('AWS_ENDPOINT_URL_STS') or 'https://' + sts_host(location['region'])
    text = call(url, {'Content-Type': 'application/x-www-form-urlencoded'}, timeout, token, form,
                location.get('caFile'))
    found = {field.tag.rpartition('}')[2]: field.text or ''
             for field in ElementTree.fromstring(text).iterfind('.//{*}Credentials/*')}
    return aws_grant(found, found['SessionToken'])


def aws_grant(found: Dict[str, str], session: str) -> Grant:
    expiry = calendar.timegm(time.strptime(found['Expiration'][:len('2000-01-01T00:00:00')], '%Y-%m-%dT%H:%M:%S'))
    return Grant({'access-key-id': found['AccessKeyId'], 'secret-access-key': found['SecretAccessKey'],
                  'session-token': session}, expiry - time.time())


def call(url: str, headers: Dict[str, str], timeout: float, token: str = '', form: Optional[str] = None,
         ca_file: Optional[str] = None) -> str:
    """Follows no redirect and uses no proxy. `token` is kept out of errors."""
    address = urlsplit(url)
    connection = http.client.HTTPConnection(address.netloc, timeout=timeout)
    try:
        if address.scheme == 'https':
            context = tls_context(None)
            if ca_file:
                context.load_verify_locations(ca_file)
            connection = http.client.HTTPSConnection(address.netloc, timeout=timeout, context=context)
        with contextlib.closing(connection):
            connection.request('POST' if form else 'GET', address.path or '/', form, headers)
            response = connection.getresponse()
            status, text = response.status, response.read().decode(errors='replace')
    except (OSError, http.client.HTTPException) as error:
        raise ConnectionError('can\'t reach the token service %s: %s (check that NetworkPolicies allow it)'
                              % (address.netloc, error)) from None
    if status == 200:
        return text
    text = text.replace(token, '...') if token else text
    reason = ' '.join((': '.join(re.findall(r'<(?:Code|Message)>([^<]*)', text)) or text).split())[:MAX_REASON_LENGTH]
    message = 'the token service %s rejects this pod: %d %s' % (address.netloc, status, reason)
    if status >= 500 or status in (408, 429) or reason.startswith(TEMPORARY_CODES):
        raise ConnectionError(message)
    raise PermissionError(message + ' (check the role of the store\'s account, and that it trusts the ServiceAccount '
                          'of this pod)')
