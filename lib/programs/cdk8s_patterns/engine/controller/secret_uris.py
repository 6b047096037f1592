"""Keeps the `uri` in the Secret of each client in step with its `password`.

The controller doesn't compete with another writer, such as External Secrets: each change would restart the apps that watch the Secret. If a Secret
has an owner, is immutable, or gets its previous `uri` back, the controller reports how to correct the source.
"""
from typing import Dict, List, Optional

from ...common import logger
from ...credentials import derived_keys
from ..hooks import Problem
from .declaration import is_valid_password, logins
from .secret_store import SecretStore
from .state import Want

ADVICE = 'derive it from the password at its source, or remove the key'


class SecretUris:
    def __init__(self, store: SecretStore) -> None:
        self.store = store
        # the entries of each Secret before its last update
        self.replaced: Dict[str, Dict[str, str]] = {}

    def reconcile(self, want: Want) -> List[Problem]:
        """Updates stale keys, and returns a problem for each Secret that keeps one."""
        templates = {spec['name']: spec['strings'] for spec in want['secrets']}
        obstacles = {login['secretName']: self.update(want['name'], login['secretName'], user, templates.get(login['secretName'], {}))
                     for user, login in logins(want)}
        return [Problem('StaleUri', 'the uri in the Secret %s doesn\'t have its current password, and %s' % (name, obstacle))
                for name, obstacle in obstacles.items() if obstacle]

    def update(self, cluster: str, name: str, user: str, templates: Dict[str, str]) -> Optional[str]:
        """Returns why a stale key remains, or None."""
        entries = self.valid_entries(name, user)
        if not entries:
            return None
        changes = {**derived_keys.stale_urls(entries, cluster), **derived_keys.stale(entries, templates, self.store.namespace)}
        if not changes:
            return None
        obstacle = write_protection(self.store.get(name) or {})
        if obstacle:
            return '%s: %s' % (obstacle, ADVICE)
        if not templates and self.replaced.get(name) == entries:
            return 'another writer has reverted its update: ' + ADVICE
        try:
            self.store.patch(name, changes)
        except OSError as error:
            return 'can\'t be updated: %s' % error
        self.replaced[name] = entries
        logger.info('updated %s in the Secret %s' % (', '.join(sorted(changes)), name))
        return None

    def valid_entries(self, name: str, user: str) -> Optional[Dict[str, str]]:
        """Returns None if the server won't get the password of this Secret: then the previous `uri` still works."""
        entries = self.store.entries(name) or {}
        if entries.get('username') != user.encode() or not is_valid_password(entries.get('password', b'')):
            return None
        return {key: value.decode(errors='replace') for key, value in entries.items()}


def write_protection(secret: dict) -> Optional[str]:
    if secret.get('immutable'):
        return 'the Secret is immutable'
    owners = secret['metadata'].get('ownerReferences') or []
    return next(('the %(kind)s %(name)s manages the Secret' % owner for owner in owners if owner.get('controller')), None)
