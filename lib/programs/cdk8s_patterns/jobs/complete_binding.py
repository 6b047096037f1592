"""Completes a binding in an init container of its client. The argument is a JSON file with the settings.
The last such container of a pod may get a second one: the file for the CAs of all bindings (server_trust.py).

It fetches a binding that another namespace shares, fills the password into URIs, and writes the results to the Secret
from which the variables of the other containers are read.
"""
import base64
import json
import os
import re
import sys
import urllib.error
from pathlib import Path
from typing import Callable, Dict, Optional
from urllib.parse import quote

from ..common import kube_api, logger
from ..common.retries import retry
from . import server_trust

Entries = Dict[str, bytes]

# A new NetworkPolicy or Role takes effect within seconds. After that, the kubelet's back-off shows the failure.
ATTEMPTS = 20
CA = 'ca.crt'
# In the owner's values, it stands for the client's folder.
ANY_FOLDER = '/bindings/*'
ENTRY = re.compile(r'[a-z0-9][\w.-]*')


def read_folder(folder: str) -> Entries:
    return {file.name: file.read_bytes() for file in Path(folder).iterdir() if file.is_file()}


def filled(templates: Dict[str, str], entries: Entries) -> Entries:
    """Replaces each `{entry}` with its percent-encoded value."""
    return {name: re.sub(r'\{([a-z-]+)\}', lambda match: quote(entries[match[1]], safe=''), template).encode()
            for name, template in templates.items()}


def read_offer(owner: dict, namespace: str, call: Callable) -> dict:
    name = '%s.for.%s.%s' % (owner['name'], owner['instance'], namespace)
    try:
        config_map = call('GET', '/api/v1/namespaces/%s/configmaps/%s' % (owner['namespace'], name))
    except urllib.error.HTTPError as error:
        if error.code not in (403, 404):
            raise
        account = [] if owner['serviceAccount'] == owner['instance'] else [owner['serviceAccount']]
        raise OSError('%r of the namespace %r isn\'t shared with this workload: its owner has to call allowClient%r' % (
            owner['name'], owner['namespace'], (owner['instance'], namespace, *account))) from error
    return json.loads(config_map['data']['offer.json'])


def fetch(settings: dict, own: Entries, namespace: str, call: Callable) -> Entries:
    """Returns the owner's entries. The client's own take precedence."""
    owner = settings['sharedBy']
    offer = read_offer(owner, namespace, call)
    # the CAs that the owner's controller publishes
    published = [offer['authority']] if settings.get('verifies') and 'authority' in offer else []
    if offer['needsCa'] and not published and CA not in own:
        raise ValueError('clients verify the certificate of %r: pass its CA to Connection.shared()' % owner['name'])
    texts, templates = ({name: text.replace(ANY_FOLDER, settings['folder']) for name, text in offer[part].items()}
                        for part in ('entries', 'templates'))
    if published or CA in own:
        texts['ca-file'] = os.path.join(settings['folder'], CA)
    entries = {name: text.encode() for name, text in texts.items()}
    for secret in offer['secrets'] + published:
        data = call('GET', '/api/v1/namespaces/%s/secrets/%s' % (owner['namespace'], secret['name'])).get('data') or {}
        for name, key in secret['keys'].items():
            if key not in data:
                raise OSError('the Secret %s/%s has no key %s' % (owner['namespace'], secret['name'], key))
            entries[name] = base64.b64decode(data[key])
    if published and entries.get('sslmode') == b'require' and b'?' not in entries.get('jdbc', b'?'):
        entries['jdbc'] += b'?sslmode=verify-ca&sslrootcert=' + entries['ca-file']
    entries.update(own)
    return {**filled(templates, entries), **entries}


def write_folder(folder: str, entries: Entries) -> None:
    for name, value in entries.items():
        if not ENTRY.fullmatch(name):
            raise ValueError('the owner\'s entry %r isn\'t a file name' % name)
        Path(folder, name).write_bytes(value)


def write_secret(settings: dict, entries: Entries, namespace: str, call: Callable) -> None:
    """Writes all entries, because pods of the previous revision may have other variables."""
    missing = [name for name in settings['variables'] if name not in entries]
    if missing:
        raise ValueError('a variable refers to %r, but the binding has %s: use one of these' % (
            missing[0], ', '.join(sorted(entries))))
    owner = call('GET', '/api/v1/namespaces/%s/configmaps/%s' % (namespace, settings['configMap']))['metadata']
    reference = {'apiVersion': 'v1', 'kind': 'ConfigMap', 'name': owner['name'], 'uid': owner['uid']}
    secret = {
        # `deploy` keeps the owner of an Opaque Secret, which may be the only copy of a password
        'apiVersion': 'v1', 'kind': 'Secret', 'type': 'cdk8s-patterns/binding',
        'metadata': {'name': settings['secret'], 'ownerReferences': [reference]},
        'data': {name: base64.b64encode(value).decode() for name, value in entries.items()},
    }
    path = '/api/v1/namespaces/%s/secrets/%s?fieldManager=binding&force=true' % (namespace, settings['secret'])
    call('PATCH', path, secret, 'application/apply-patch+yaml')


def complete(settings: dict, namespace: str, call: Callable = kube_api.call, bundle: Optional[str] = None) -> None:
    own = read_folder(settings['source'])
    if 'sharedBy' in settings:
        entries = fetch(settings, own, namespace, call)
        write_folder(settings['folder'], entries)
        # an entry names a file relative to the binding, but a variable needs its whole path
        if entries.get('sslrootcert') == CA.encode():
            entries['sslrootcert'] = entries['ca-file']
    else:
        entries = filled(settings['templates'], own)
    if bundle:
        entries.update({name: value.encode() for name, value in server_trust.variables(Path(bundle)).items()})
    if settings['variables'] or bundle:
        write_secret(settings, entries, namespace, call)


def main() -> None:
    settings = json.loads(Path(sys.argv[1]).read_text())
    bundle = sys.argv[2] if len(sys.argv) > 2 else None
    try:
        retry(lambda: complete(settings, kube_api.read('namespace'), bundle=bundle), attempts=ATTEMPTS)
    except (OSError, ValueError) as error:
        logger.error(str(error))
        sys.exit(1)
    logger.info('completed %s' % settings['folder'])


if __name__ == '__main__':
    main()
