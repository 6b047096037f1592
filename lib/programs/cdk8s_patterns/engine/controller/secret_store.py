"""Reads the Secrets of the cluster, and restores generated Secrets that were deleted.

The server has only password hashes. So the controller keeps valid passwords in memory, and a restored Secret gets the same passwords: no client is
locked out. If the controller started after the deletion, the Secret of a client gets a new password. The system passwords are then only in the
running members, and the user has to restore them.
"""
import base64
import time
import urllib.error
from typing import Callable, Dict, List, Optional, Tuple

from ...common import kube_api
from ...common.watches import Watches
from ...credentials import generated_secrets
from .state import GeneratedSecret

# States of a missing Secret: its passwords are in memory, can be replaced, can't be replaced, or the API server has rejected the Secret.
KNOWN, RENEWABLE, LOST, REJECTED = 'known', 'renewable', 'lost', 'refused'
# After a rejection. Other steps run in the meantime.
RETRY_SECONDS = 60

Entries = Dict[str, bytes]


class SecretStore:
    def __init__(self, namespace: str, is_valid: Callable[[bytes], bool], call: Callable = kube_api.call, now: Callable = time.monotonic,
                 watches: Optional[Watches] = None) -> None:
        """`is_valid` says whether a value can be used as a password."""
        self.namespace, self.is_valid, self.call, self.now = namespace, is_valid, call, now
        self.watches = watches or Watches()
        self.cache: Dict[str, Optional[dict]] = {}
        self.passwords: Dict[str, Dict[str, str]] = {}
        self.rejections: Dict[str, Tuple[float, str]] = {}

    def refresh(self) -> None:
        """Begins a reconcile loop, in which each Secret is requested at most once."""
        self.cache = {}

    def get(self, name: str) -> Optional[dict]:
        """Returns a Secret from the API server, or None if it doesn't exist."""
        if name not in self.cache:
            self.cache[name] = self.watches.watched(self.path(name), lambda: self.fetch(name))
        return self.cache[name]

    def fetch(self, name: str) -> Optional[dict]:
        try:
            return self.call('GET', self.path(name))
        except urllib.error.HTTPError as error:
            if error.code != 404:
                raise
            return None

    def entries(self, name: str) -> Optional[Entries]:
        secret = self.get(name)
        return None if secret is None else {key: base64.b64decode(value) for key, value in (secret.get('data') or {}).items()}

    def patch(self, name: str, values: Dict[str, str]) -> None:
        """Changes entries of a Secret. Fails with 409 if the Secret has changed since it was read."""
        metadata = {'resourceVersion': (self.get(name) or {})['metadata']['resourceVersion']}
        self.cache[name] = self.call('PATCH', self.path(name), {'metadata': metadata, 'stringData': values}, kube_api.MERGE_PATCH)

    def missing(self, generated: List[GeneratedSecret]) -> Dict[str, Tuple[str, Optional[str]]]:
        """Returns the state and the last rejection of each missing Secret, and remembers the passwords of the others."""
        states = {}
        for spec in generated:
            entries = self.entries(spec['name'])
            if entries is None:
                states[spec['name']] = self.state(spec)
            elif all(self.is_valid(entries.get(key, b'')) for key in spec['passwords']):
                self.passwords[spec['name']] = {key: entries[key].decode() for key in spec['passwords']}
        return states

    def state(self, spec: GeneratedSecret) -> Tuple[str, Optional[str]]:
        when, rejection = self.rejections.get(spec['name'], (0, ''))
        if rejection and self.now() - when < RETRY_SECONDS:
            return REJECTED, rejection
        return KNOWN if spec['name'] in self.passwords else RENEWABLE if spec['renewable'] else LOST, None

    def restore(self, spec: GeneratedSecret) -> None:
        """Recreates a Secret with its previous passwords, or with new passwords if they aren't known."""
        try:
            generated_secrets.create(dict(spec), self.namespace, self.passwords.get(spec['name']), self.call)
        except urllib.error.HTTPError as error:
            self.rejections[spec['name']] = (self.now(), str(error))
            raise

    def path(self, name: str) -> str:
        return '/api/v1/namespaces/%s/secrets/%s' % (self.namespace, name)
