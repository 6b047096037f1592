"""Creates Secrets with random passwords. An existing Secret keeps its passwords: only its user name and its derived keys are updated.

The argument is a JSON file that lists the Secrets. Their `strings` can contain placeholders for a password of the same Secret and for the
namespace: "{password}", "{namespace}".
"""
import base64
import json
import secrets
import string
import sys
import urllib.error
import uuid
from typing import Callable, Dict, Optional

from ..common import kube_api, logger
from ..common.retries import retry
from . import derived_keys

# The NetworkPolicy of a new pod takes effect a moment after its start. The back-off of the Job would take longer.
ATTEMPTS = 10
PASSWORD_LENGTH = 32  # 192 bits
# The values of `format` other than the default. Each function takes the length.
FORMATS: Dict[str, Callable[[int], str]] = {
    'alphanumeric': lambda length: ''.join(secrets.choice(string.ascii_letters + string.digits) for _ in range(length)),
    'hex': lambda length: secrets.token_hex(length)[:length],
    'base64': lambda length: base64.b64encode(secrets.token_bytes(length)).decode(),
    'base64-url': lambda length: base64.urlsafe_b64encode(secrets.token_bytes(length)).decode(),
    'uuid': lambda _: str(uuid.UUID(bytes=secrets.token_bytes(16), version=4)),
}


def contents(spec: dict, namespace: str, passwords: Optional[Dict[str, str]] = None, random: Callable = secrets.token_urlsafe) -> Dict[str, str]:
    """Returns the entries of a Secret, with random passwords unless `passwords` is given."""
    if passwords is None:
        generate = FORMATS[spec['format']] if 'format' in spec else lambda length: random_password(length, random)
        passwords = {key: generate(spec.get('length', PASSWORD_LENGTH)) for key in spec['passwords']}
    return {**derived_keys.render(spec['strings'], namespace, passwords), **passwords}


def random_password(length: int, random: Callable) -> str:
    """Returns URL-safe characters, of six bits each."""
    return random(length * 3 // 4 + 1)[:length]


def updates(spec: dict, namespace: str, data: Dict[str, str]) -> Dict[str, str]:
    """Returns the entries of an existing Secret that have to change; none if a password is missing or binary."""
    entries = {key: base64.b64decode(value).decode(errors='replace') for key, value in data.items()}
    if any('\ufffd' in entries.get(key, '\ufffd') for key in spec['passwords']):
        return {}
    declared = contents(spec, namespace, {key: entries[key] for key in spec['passwords']})
    if entries.get('username') == spec['strings']['username']:
        moved = derived_keys.moved(entries, declared, spec.get('uriPaths', ()))
        return {**moved, **derived_keys.stale({**entries, **moved}, spec['strings'], namespace)}
    return {key: value for key, value in declared.items() if entries.get(key) != value}


def create(spec: dict, namespace: str, passwords: Optional[Dict[str, str]] = None, call: Callable = kube_api.call) -> None:
    """Creates a Secret by a server-side apply without force, which fails with 409 if the Secret already has a password.

    Unlike a POST, an apply has the name in its path, so a Role can restrict it by `resourceNames`.
    """
    secret = {
        'apiVersion': 'v1', 'kind': 'Secret', 'type': spec['type'],
        'metadata': {'name': spec['name'], 'annotations': spec['annotations']},
        'data': {key: base64.b64encode(value.encode()).decode() for key, value in contents(spec, namespace, passwords).items()},
    }
    # a new field manager each time, because a manager can overwrite its own fields without a conflict
    path = '/api/v1/namespaces/%s/secrets/%s?fieldManager=made-%s' % (namespace, spec['name'], secrets.token_hex(4))
    call('PATCH', path, secret, 'application/apply-patch+yaml')


def ensure(spec: dict, namespace: str, call: Callable = kube_api.call) -> str:
    """Creates or updates a Secret. Returns 'created', 'kept' or 'updated'."""
    try:
        create(spec, namespace, call=call)
        return 'created'
    except urllib.error.HTTPError as error:
        if error.code != 409:
            raise
    if 'username' not in spec['strings']:
        return 'kept'  # it has nothing to update, so the Role has no `get` for it
    path = '/api/v1/namespaces/%s/secrets/%s' % (namespace, spec['name'])
    changes = updates(spec, namespace, call('GET', path).get('data') or {})
    if not changes:
        return 'kept'
    call('PATCH', path, {'stringData': changes}, kube_api.MERGE_PATCH)
    return 'updated'


def ensure_with_retries(spec: dict, namespace: str) -> str:
    return retry(lambda: ensure(spec, namespace), attempts=ATTEMPTS)


def main() -> None:
    namespace = kube_api.read('namespace')
    with open(sys.argv[1]) as file:
        for spec in json.load(file):
            logger.info('%s %s' % (ensure_with_retries(spec, namespace), spec['name']))


if __name__ == '__main__':
    main()
