"""Keeps the two Secrets of a generated certificate: one with the certificate and its key, and one for clients.

The second has all CAs that a member may present, and the mode of clients. While a running pod lacks the
certificate, as in the rolling update that brings it, that mode requires no TLS.
"""
import base64
import re
import time
import urllib.parse
from typing import Callable, Dict, Iterable, List, Optional

from ...common import authority, kube_api, logger
from ...credentials import server_certificate
from ..hooks import Problem
from .secret_store import SecretStore

Entries = Dict[str, str]

# Where a member has the certificate of `tls` (server-tls.ts).
CERTIFICATES = '/etc/member-tls'
# Members load a new certificate within two minutes, and present the previous one until then.
OVERLAP_SECONDS = 300
PEM = re.compile(r'-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----')
# `sslmode` is the entry of bindings. A pod that starts without PGSSLMODE has the default of its driver.
FOR_CLIENTS = {
    authority.VERIFIED: {'sslmode': 'require', 'PGSSLMODE': 'verify-full'},
    authority.UNVERIFIED: {'sslmode': 'disable'},
}


class Certificates:
    def __init__(self, store: SecretStore, name: str, config: dict, call: Callable = kube_api.call) -> None:
        self.store, self.name, self.config, self.call = store, name, config, call
        self.hosts = [host.format(namespace=store.namespace) for host in config['hosts']]
        # for a deleted Secret: running clients would reject another CA
        self.certificate: Entries = {}
        self.published: Entries = {}
        self.overlap_until = 0.0

    def reconcile(self, members: List[dict]) -> List[Problem]:
        try:
            self.keep_certificate()
            self.publish(members)
        except OSError as error:
            message = 'can\'t write the Secrets %(secretName)s and %(authority)s' % self.config
            return [Problem('CertificateMissing', '%s: %s' % (message, error), holds_rollout=True)]
        return []

    def keep_certificate(self) -> None:
        name = self.config['secretName']
        stored = self.read(name)
        if stored is not None and server_certificate.serves(stored, self.hosts):
            self.certificate = stored
            return
        # an emptied key is the documented request for a new one
        if stored is not None or not self.certificate:
            self.certificate = server_certificate.issue(self.name, self.hosts)
            self.overlap_until = time.monotonic() + OVERLAP_SECONDS
        self.write(name, 'kubernetes.io/tls', self.certificate)

    def publish(self, members: List[dict]) -> None:
        stored = self.read(self.config['authority'])
        entries = self.for_clients(members, stored or self.published)
        if entries != self.published:
            authority.keep_copy(entries)
            self.published = entries
        if entries != stored:
            self.write(self.config['authority'], 'Opaque', entries)

    def for_clients(self, members: List[dict], previous: Entries) -> Entries:
        declared = self.config.get('declared')
        of_user = (declared and self.read(declared) or {}).get('ca.crt', '')
        is_changing = time.monotonic() < self.overlap_until or any(
            presented(pod) not in (None, declared, self.config['secretName']) for pod in members)
        bundle = bundled([self.certificate['ca.crt'], of_user, previous.get('ca.crt', '') if is_changing else ''])
        # A pod that mounts the key of a declared certificate starts when the bundle has its CA. Old pods keep theirs
        keys = ['ca.crt', *(key for key in previous if key.endswith('.crt'))]
        if of_user:
            keys.append('with-%s.crt' % declared)
        was_verified = previous.get(authority.MODE) == authority.VERIFIED
        pods = members if was_verified else [*members, *self.poolers()]
        own = {self.config['secretName'], self.config['authority']}
        is_everywhere = all(own.intersection(secrets_in(pod['spec'].get('volumes', []))) for pod in pods)
        mode = authority.VERIFIED if is_everywhere else authority.UNVERIFIED
        return {**dict.fromkeys(keys, bundle), authority.MODE: mode, **FOR_CLIENTS[mode]}

    def poolers(self) -> List[dict]:
        selector = 'app.kubernetes.io/instance=%s,app.kubernetes.io/component=pooler' % self.name
        path = '/api/v1/namespaces/%s/pods?labelSelector=%s' % (self.store.namespace, urllib.parse.quote(selector))
        return [pod for pod in self.call('GET', path)['items'] if pod['status'].get('phase') == 'Running']

    def read(self, name: str) -> Optional[Entries]:
        entries = self.store.entries(name)
        return None if entries is None else {key: value.decode(errors='replace') for key, value in entries.items()}

    def write(self, name: str, kind: str, entries: Entries) -> None:
        """Unlike a POST, a server-side apply has the name in its path, so a Role can restrict it."""
        secret = {
            'apiVersion': 'v1', 'kind': 'Secret', 'type': kind,
            'metadata': {'name': name, 'annotations': self.config['annotations']},
            'data': {key: base64.b64encode(value.encode()).decode() for key, value in entries.items()},
        }
        path = '/api/v1/namespaces/%s/secrets/%s?fieldManager=certificates&force=true' % (self.store.namespace, name)
        self.call('PATCH', path, secret, 'application/apply-patch+yaml')
        logger.info('wrote the Secret %s' % name)


def bundled(texts: List[str]) -> str:
    return ''.join(block + '\n' for block in dict.fromkeys(PEM.findall('\n'.join(texts))))


def secrets_in(volumes: Iterable[dict]) -> List[str]:
    sources = [source for volume in volumes for source in volume.get('projected', {}).get('sources', [volume])]
    return [source['secret'].get('secretName') or source['secret']['name'] for source in sources if 'secret' in source]


def presented(pod: dict) -> Optional[str]:
    """Returns the Secret of `tls` that a member has started with."""
    mounts = [mount for container in pod['spec']['containers'] for mount in container.get('volumeMounts', [])]
    names = {mount['name'] for mount in mounts if mount['mountPath'] == CERTIFICATES}
    return next(iter(secrets_in(volume for volume in pod['spec'].get('volumes', []) if volume['name'] in names)), None)
