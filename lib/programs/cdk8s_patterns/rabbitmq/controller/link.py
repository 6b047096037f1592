"""Federation upstreams and shovels, which are runtime parameters of virtual hosts.

Their URIs contain passwords. They are read from Secrets in each reconcile loop, so that a new password is applied, and never appear in messages.
"""
from typing import List, Optional, Tuple

from .broker_state import Link, Links, VirtualHost
from .management import Management


def observe(management: Management, virtual_hosts: List[VirtualHost]) -> Links:
    """Returns the links to update, as component, virtual host and name, and the reasons why other links have to wait."""
    wrong, waits = [], []
    for virtual_host, link in all_of(virtual_hosts):
        value = with_uris(link)
        if value is None:
            waits.append('the %s %s in %s waits for its Secret, or for the uri in it' % (link['component'], link['name'], virtual_host))
            continue
        found = management.get('parameters', link['component'], virtual_host, link['name'])
        if found is None or found['value'] != value:
            wrong.append([link['component'], virtual_host, link['name']])
    return {'wrong': wrong, 'waits': waits}


def set_all(management: Management, virtual_hosts: List[VirtualHost], wrong: List[List[str]]) -> None:
    """Updates the links. A rejected link doesn't block the others: all errors are raised at the end, without URIs."""
    refused = []
    for virtual_host, link in all_of(virtual_hosts):
        path = [link['component'], virtual_host, link['name']]
        value = with_uris(link) if path in wrong else None
        if value is not None:
            try:
                management.put(('parameters', *path), {'value': value})
            except OSError as error:
                refused.append('%s %s in %s: %s' % (link['component'], link['name'], virtual_host, redact(error, link, value)))
    if refused:
        raise OSError('; '.join(refused))


def all_of(virtual_hosts: List[VirtualHost]) -> List[Tuple[str, Link]]:
    return [(virtual_host['name'], link) for virtual_host in virtual_hosts for link in virtual_host['links']]


def with_uris(link: Link) -> Optional[dict]:
    """Returns the value of a link with its URIs, or None if a URI is missing."""
    uris = {key: read(file) for key, file in link['uris'].items()}
    return {**link['value'], **uris} if all(uris.values()) else None


def read(file: str) -> Optional[str]:
    try:
        with open(file) as opened:
            return opened.read().strip()
    except (OSError, ValueError):
        return None


def redact(error: OSError, link: Link, value: dict) -> str:
    """Returns the server's error message without the URIs."""
    text = str(error)
    for key in link['uris']:
        text = text.replace(value[key], 'its uri')
    return text
