"""Patroni's configuration directory, in memory. Patroni merges its files in the order of their names, and rereads them on SIGHUP.

It has a copy of patroni.yml, so that a reload for a password or a certificate can't activate parameters that this member hasn't tested.
"""
import json
import os
import re

from . import pipe_hook

FOLDER = '/dev/shm/patroni'
PRE_PROMOTE = '/dev/shm/pre-promote'


def write_hooks(hooks: str, programs: str) -> None:
    python = 'python3 -S ' + hooks
    postgresql = {
        'pre_promote': pipe_hook.command(PRE_PROMOTE),
        'create_replica_methods': ['base_backup'],
        'base_backup': {'command': '%s/base_backup.py %s' % (python, programs)},
    }
    write('0-hooks.yml', to_yaml({'postgresql': postgresql, 'bootstrap': {'post_bootstrap': python + '/post_bootstrap.py'}}))


def has_settings() -> bool:
    """Whether an earlier container of this pod has written them."""
    return os.path.exists(os.path.join(FOLDER, '2-rejected.yml'))


def write_settings(declared: str, replacements: dict, rejected: dict) -> None:
    """`declared` is the content of patroni.yml. The controller reads `rejected` from the tags in this member's status."""
    write('1-declared.yml', declared)
    tags = {'rejected_parameters': rejected} if rejected else {}
    write('2-rejected.yml', to_yaml({'postgresql': {'parameters': replacements}, 'tags': tags}))


def write_passwords(passwords: dict[str, str]) -> None:
    roles = {user: {'password': passwords['PATRONI_%s_PASSWORD' % user.upper()]} for user in ('superuser', 'replication', 'rewind')}
    api = {'authentication': {'username': os.environ['PATRONI_RESTAPI_USERNAME'], 'password': passwords['PATRONI_RESTAPI_PASSWORD']}}
    # patronictl prefers `ctl` to `restapi`, which the container's outdated environment overrides in `kubectl exec`
    write('3-passwords.yml', to_yaml({'postgresql': {'authentication': roles}, 'restapi': api, 'ctl': api}))


def to_yaml(content: dict) -> str:
    """JSON is YAML, except that YAML doesn't combine escaped surrogate pairs."""
    return re.sub(r'[^ -~]', lambda found: '\\U%08x' % ord(found.group()), json.dumps(content, ensure_ascii=False))


def write(name: str, content: str) -> None:
    os.makedirs(FOLDER, 0o700, exist_ok=True)
    path = os.path.join(FOLDER, name)
    with open(path + '.new', 'w', encoding='utf-8') as file:
        file.write(content)
    os.replace(path + '.new', path)
