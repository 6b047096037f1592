"""Creates and updates the users of the declared accounts, and locks those of removed accounts."""
import secrets
from typing import Dict, List, Optional

from .management import Management
from .ownership import Ownership, apply_limits
from .password_hash import matches, password_hash

HASHING = 'rabbit_password_hashing_sha256'
# The topic of the ownership record with the names of the accounts.
ACCOUNTS = 'accounts'


def current_grants(management: Management, accounts: List[dict]) -> Dict[str, List[str]]:
    """Returns the first ownership record. In a broker without one, all tags and permissions of declared accounts are managed."""
    record = {}
    for name in (account['owner'] for account in accounts):
        user = management.get('users', name)
        if user is not None:
            record['tags of ' + name] = user['tags']
            record['permissions of ' + name] = [found['vhost'] for found in management.get('users', name, 'permissions')]
    return record


def provision_account(management: Management, ownership: Ownership, account: dict) -> None:
    name = account['owner']
    update = user_update(account, management.get('users', name), ownership.claim('tags of ' + name, account['tags']))
    if update is not None:
        management.put(('users', name), update)
    ownership.settle('tags of ' + name, account['tags'])
    apply_limits(management, ownership, 'user-limits', name, account.get('limits', {}))
    apply_permissions(management, ownership, account)


def lock_removed(management: Management, ownership: Ownership, declared: List[str]) -> None:
    """Clears the password of each user that was declared, once. Its tags, permissions and connections remain."""
    if ACCOUNTS not in ownership.record:
        # an older record names the accounts only in its topics
        topics = (topic.partition(' of ') for topic in ownership.record)
        ownership.settle(ACCOUNTS, {name for kind, _, name in topics if kind in ('tags', 'permissions')})
    for name in ownership.claim(ACCOUNTS, declared):
        user = management.get('users', name)
        if user is not None:
            management.put(('users', name), {'password_hash': '', 'tags': ','.join(user['tags'])})
    ownership.settle(ACCOUNTS, declared)


def user_update(account: dict, user: Optional[dict], removed_tags: List[str]) -> Optional[dict]:
    """Returns the request body that updates the user, or None. A new user with an invalid password gets a random one."""
    password = account['password']
    current_tags = set(user['tags'] if user else [])
    tags = current_tags - set(removed_tags) | set(account['tags'])
    if user is None or (password is not None and not matches(password, user['password_hash'])):
        hashed, algorithm = password_hash(password or secrets.token_urlsafe()), HASHING
    elif tags != current_tags:
        hashed, algorithm = user['password_hash'], user.get('hashing_algorithm', HASHING)
    else:
        return None
    return {'password_hash': hashed, 'hashing_algorithm': algorithm, 'tags': ','.join(sorted(tags))}


def apply_permissions(management: Management, ownership: Ownership, account: dict) -> None:
    """Permissions that were granted by hand in a virtual host that the account's props don't name remain."""
    name, declared = account['owner'], account['permissions']
    removed = set(ownership.claim('permissions of ' + name, declared))
    current = {found['vhost']: {right: found[right] for right in ('configure', 'write', 'read')}
               for found in management.get('users', name, 'permissions') or []}
    for virtual_host, rights in declared.items():
        # a virtual host that the server rejected is reported on its own
        if current.get(virtual_host) != rights and management.get('vhosts', virtual_host) is not None:
            management.put(('permissions', virtual_host, name), rights)
    for virtual_host in sorted(removed & set(current)):
        management.delete('permissions', virtual_host, name)
    ownership.settle('permissions of ' + name, declared)
