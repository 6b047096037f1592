"""Idempotently creates and updates the declared virtual hosts, definitions, accounts and permissions.

Definitions that are no longer declared remain (see removal.py). A change that would need a deletion is reported.
"""
import contextlib
import json
import urllib.error
from typing import Iterator, List, Optional

from ...common.lists import abridged
from .accounts import current_grants, lock_removed, provision_account
from .broker_state import VirtualHost
from .management import LONG_SECONDS, USER, Management
from .ownership import Ownership, apply_limits

DEFAULT_QUEUE_TYPE = 'quorum'
ALL_PERMISSIONS = {'configure': '.*', 'write': '.*', 'read': '.*'}
# Keeps the message short enough for an Event.
MAX_REPORTED = 3


class ConflictError(OSError):
    """An existing queue or exchange differs in a property that can't be changed."""


def provision(management: Management, accounts: List[dict], virtual_hosts: List[VirtualHost], declared: List[str],
              blocker: Optional[str] = None) -> None:
    """A rejected definition doesn't block the others: the errors are raised at the end. With a `blocker`, definitions are skipped.

    `declared` has the names of all accounts, also of those that wait for a Secret.
    """
    ownership = Ownership(management, lambda: current_grants(management, accounts))
    errors = [blocker] if blocker else []
    with collecting(errors, 'the lock of a removed account'):
        lock_removed(management, ownership, declared)
    for virtual_host in virtual_hosts:
        with collecting(errors, 'the virtual host ' + virtual_host['name']):
            provision_virtual_host(management, ownership, virtual_host)
            errors += [] if blocker else provision_definitions(management, virtual_host)
    for account in accounts:
        with collecting(errors, 'the account ' + account['owner']):
            provision_account(management, ownership, account)
    if errors:
        raise OSError(abridged(errors, MAX_REPORTED, '; '))


@contextlib.contextmanager
def collecting(errors: List[str], subject: str) -> Iterator[None]:
    """Collects a rejection. A timeout or a lost connection is raised, because all further requests would fail too."""
    try:
        yield
    except ConflictError as error:
        errors.append('%s %s' % (subject, error))
    except urllib.error.HTTPError as error:
        errors.append('%s is rejected: %s' % (subject, ' '.join(str(error).split())))


def provision_virtual_host(management: Management, ownership: Ownership, virtual_host: VirtualHost) -> None:
    name, queue_type = virtual_host['name'], virtual_host.get('defaultQueueType', DEFAULT_QUEUE_TYPE)
    declared = ['default_queue_type'] if 'defaultQueueType' in virtual_host else []
    removed = ownership.claim('metadata of ' + name, declared)
    found = management.get('vhosts', name)
    if found is None or ((declared or removed) and found.get('default_queue_type') != queue_type):
        # a request without the description and tags would clear them
        kept = {key: value for key, value in (found or {}).items() if key in ('description', 'tags')}
        management.put(('vhosts', name), {**kept, 'default_queue_type': queue_type}, LONG_SECONDS)
    ownership.settle('metadata of ' + name, declared)
    # the administrator has no permissions in a virtual host that was created by hand before it was declared
    if management.get('permissions', name, USER) is None:
        management.put(('permissions', name, USER), ALL_PERMISSIONS)
    apply_limits(management, ownership, 'vhost-limits', name, virtual_host['limits'])


def provision_definitions(management: Management, virtual_host: VirtualHost) -> List[str]:
    """Creates policies first, then exchanges and queues, then their bindings. Returns the errors."""
    name, errors = virtual_host['name'], []
    for policy in virtual_host['policies']:
        with collecting(errors, 'the policy %s in %s' % (policy['name'], name)):
            apply_policy(management, name, policy)
    for kind, definitions in (('exchange', virtual_host['exchanges']), ('queue', virtual_host['queues'])):
        for definition in definitions:
            with collecting(errors, 'the %s %s in %s' % (kind, definition['name'], name)):
                delete_own_policy(management, virtual_host, '%s %s' % (kind, definition['name']))
                declare(management, name, kind, definition)
    for binding in virtual_host['bindings']:
        with collecting(errors, 'the binding from %s to %s in %s' % (binding['source'], binding['destination'], name)):
            bind(management, name, binding)
    return errors


def apply_policy(management: Management, virtual_host: str, policy: dict) -> None:
    body = {key: value for key, value in policy.items() if key != 'name'}
    found = management.get('policies', virtual_host, policy['name'])
    if found is None or any(found[key] != value for key, value in body.items()):
        management.put(('policies', virtual_host, policy['name']), body)


def delete_own_policy(management: Management, virtual_host: VirtualHost, policy: str) -> None:
    """Deletes the policy of a declared queue or exchange if that no longer has any options."""
    path = ('policies', virtual_host['name'], policy)
    if all(declared['name'] != policy for declared in virtual_host['policies']) and management.get(*path) is not None:
        management.delete(*path)


def declare(management: Management, virtual_host: str, kind: str, definition: dict) -> None:
    """Creates a queue or an exchange unless it exists."""
    path, arguments = (kind + 's', virtual_host, definition['name']), definition.get('arguments', {})
    found = management.get(*path)
    if found is not None:
        check_equivalent(definition, found)
    elif kind == 'queue':
        management.put(path, {'durable': True, 'arguments': {'x-queue-type': definition['type'], **arguments}})
    else:
        management.put(path, {'durable': True, 'type': definition['type'], 'arguments': arguments})


def check_equivalent(declared: dict, found: dict) -> None:
    way_out = 'delete it, or declare it as it is'
    if found['type'] != declared['type']:
        raise ConflictError('is a %s, and declared as %s: %s' % (found['type'], declared['type'], way_out))
    for name, value in declared.get('arguments', {}).items():
        current = found['arguments'].get(name)
        if current != value:
            raise ConflictError('has %s=%s, and is declared with %s: %s' % (name, json.dumps(current), json.dumps(value), way_out))


def bind(management: Management, virtual_host: str, binding: dict) -> None:
    path = ('bindings', virtual_host, 'e', binding['source'], binding['to'], binding['destination'])
    if not any(is_same_binding(binding, found) for found in management.get(*path) or []):
        management.post(path, {'routing_key': binding['key'], 'arguments': binding.get('arguments', {})})


def is_same_binding(declared: dict, found: dict) -> bool:
    return found['routing_key'] == declared['key'] and (found['arguments'] or {}) == declared.get('arguments', {})
