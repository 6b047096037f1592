"""The desired state of a member: config.json, the number of members, their addresses, and the passwords.

Members are addressed by the IPs of their Services, because Sentinel blocks while it resolves a name, and the IP of a
pod can pass to a member of another cluster. A copy in memory lets the agent restart while the API server is down.
Only a recalled member whose Service was pruned is addressed by the IP of its pod.
"""
import base64
import json
import time
from typing import Any, Iterable, Optional

from ...common import kube_api, reports
from ...common.watches import Watches
from ...engine import objects, recall_record
from ...engine.member import displacement, peers
from ...engine.password_rules import MIN_LENGTH, violation
from . import files, own_limit

COPY = files.RUN + 'desired.json'
SYSTEM_USERS = ('backup', 'replication', 'sentinel')
# Between two reads of the API server, and while an object is missing.
PERIOD_SECONDS, RETRY_SECONDS = 5, 1
# A Service gets another IP only if it is recreated.
ADDRESS_SECONDS = 60
# With more accounts, each period reads only some of their Secrets.
ACCOUNTS_PER_PERIOD = 10
UNREAD = 'hasn\'t read the API server yet'


class Desired:
    def __init__(self, name: str) -> None:
        self.name, self.namespace = name, kube_api.read('namespace')
        self.config: dict[str, Any] = own_limit.read_config()
        self.copy = files.read_json(COPY) or [0, {}, None, {}]
        self.declared: int = self.copy[0]
        self.addresses: dict[str, str] = self.copy[1]
        # the version of the system Secret, and the password of each system user
        self.system: Optional[tuple[str, dict[str, str]]] = self.copy[2]
        self.passwords: dict[str, str] = self.copy[3]
        # the number of members by the ordinals of their claims, while this member has no record of it
        self.existing: Optional[int] = None
        # why a member without that record has to remain empty
        self.displaces: Optional[str] = None
        self.missing: Optional[str] = UNREAD
        self.watches = Watches()
        self.read_at: dict[str, float] = {}
        self.addresses_at = self.started = time.monotonic()

    def names(self, at_least: int = 0) -> list[str]:
        return ['%s-%d' % (self.config['name'], ordinal) for ordinal in range(max(self.declared, at_least))]

    def name_of(self, address: str) -> Optional[str]:
        return next((name for name, one in self.addresses.items() if one == address), None)

    def refresh(self, members: int, primary: str) -> float:
        """Reads everything, and returns the pause. What is missing or invalid keeps its last value."""
        self.config = own_limit.read_config() or self.config
        # an empty member, and one whose cluster is being scaled, read everything
        self.watches.begin_loop(0 < members == self.declared and not self.missing)
        try:
            path = peers.statefulset_path(self.name)
            statefulset = self.watches.watched(path, lambda: peers.find_statefulset(self.name))
            recalled = recall_record.recalled(statefulset and reports.added_to(statefulset))
            # with zero replicas, all members stop together
            declared = recalled.start or peers.members_of(self.name, statefulset) or self.declared
            if declared > self.declared:
                self.addresses_at = float('-inf')  # the Services of returning members may have been pruned
            self.displaces = displacement.reason_to_stay_empty(self.name) if self.config['persistent'] and not members else None
            self.existing, self.declared = 0 if members else self.count_claims(declared), declared
            names = self.names(members or self.existing or 0)
            self.read_recalled(recalled)
            missing = [*self.read_addresses({*names, self.name, primary}), *self.read_system()]
            is_complete = self.read_accounts() and not missing
            self.missing = '; '.join(missing) or None
        except OSError as error:
            self.missing, is_complete = 'can\'t read the API server: %s' % error, False
        copy = [self.declared, self.addresses, self.system, self.passwords]
        if copy != self.copy:
            files.write(COPY, json.dumps(copy))
            self.copy = copy
        is_new = time.monotonic() - self.started < ADDRESS_SECONDS
        return RETRY_SECONDS if not is_complete and (is_new or not self.system) else PERIOD_SECONDS

    def count_claims(self, declared: int) -> int:
        """Counts up to the last removed member that still has a claim, whose data an empty member must not replace."""
        return max(peers.removed_claims(self.name, declared), default=-1) + 1 if self.config['persistent'] else 0

    def read_addresses(self, names: Iterable[str]) -> list[str]:
        is_due = time.monotonic() - self.addresses_at >= ADDRESS_SECONDS
        for name in sorted(names):
            service = self.find('services', name) if is_due or name not in self.addresses else None
            if service:
                self.addresses = {**self.addresses, name: service['spec']['clusterIP']}
        self.addresses_at = time.monotonic() if is_due else self.addresses_at
        return ['the Service %s doesn\'t exist: apply manifests that declare this member' % name
                for name in sorted(names) if name not in self.addresses]

    def read_recalled(self, ordinals: range) -> None:
        """A terminating pod keeps the address by which the others know it."""
        pods = peers.pods(self.name) if ordinals else {}
        for name in self.names(ordinals.stop)[ordinals.start:]:
            if name not in pods or 'deletionTimestamp' in pods[name]['metadata']:
                continue
            service = self.find('services', name)
            address = service['spec']['clusterIP'] if service else pods[name]['status'].get('podIP')
            if address:
                others = {other: one for other, one in self.addresses.items() if one != address}
                self.addresses = {**others, name: address}

    def read_system(self) -> list[str]:
        name = self.config['systemSecret']
        secret = self.find('secrets', name)
        if secret is None:
            return ['the Secret %s doesn\'t exist' % name]
        values = {user: entry(secret, user + '-password') for user in SYSTEM_USERS}
        valid = {user: value.decode() for user, value in values.items() if not violation(value)}
        passwords = {**(self.system[1] if self.system else {}), **valid}
        if len(passwords) == len(SYSTEM_USERS):
            self.system = secret['metadata']['resourceVersion'], passwords
        return ['%s-password in the Secret %s %s' % (user, name, violation(value))
                for user, value in values.items() if user not in valid]

    def read_accounts(self) -> bool:
        """Returns whether all accounts have a password. The controller reports unusable Secrets."""
        accounts = sorted(self.config['accounts'], key=lambda account: self.read_at.get(account['name'], 0))
        for index, account in enumerate(accounts):
            name = account['name']
            if index < ACCOUNTS_PER_PERIOD or name not in self.passwords:
                secret, self.read_at[name] = self.find('secrets', account['secretName']) or {}, time.monotonic()
                if entry(secret, 'username') == name.encode() and not violation(entry(secret, 'password'), MIN_LENGTH):
                    self.passwords = {**self.passwords, name: entry(secret, 'password').decode()}
        return all(account['name'] in self.passwords for account in accounts)

    def find(self, resource: str, name: str) -> Optional[dict]:
        path = '/api/v1/namespaces/%s/%s/%s' % (self.namespace, resource, name)
        return self.watches.watched(path, lambda: objects.find(path))


def entry(secret: dict, key: str) -> bytes:
    return base64.b64decode((secret.get('data') or {}).get(key, ''))
