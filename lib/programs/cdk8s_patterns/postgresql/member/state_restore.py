"""Restores Patroni's ConfigMaps if they were deleted while no member ran, and this member has data.

Without them, Patroni would promote the best of the members that happen to run, and lose writes that only the others have. A member with an empty
volume would bootstrap a new database. So the bootstrap marker and this member's last settings are restored before Patroni starts, with an unknown
last primary. No election succeeds then, and the controller requests a failover when all members respond (failover.py).

The sync state alone is missing if the primary stopped just after the bootstrap, or after synchronous replication was
turned on. The last primary is known then.
"""
import json
from typing import Optional

from ...common import logger
from ..patroni_state import UNKNOWN_PRIMARY, Store, last_primary, parse_config


def missing_annotations(found: dict[str, dict], system: str, settings: Optional[dict]) -> dict[str, dict]:
    """Returns the annotations to restore. `found` has those of the existing ConfigMaps, `settings` this member's last settings or None."""
    again = {}
    config = found.get('config', {})
    if 'initialize' not in config:
        again['config'] = {'initialize': system}
        if settings is not None and not config.get('config'):
            again['config']['config'] = json.dumps(settings)
    known = parse_config(config) or settings
    if (known is None or known.get('synchronous_mode', 'off') != 'off') and not found.get('sync', {}).get('leader'):
        again['sync'] = {'leader': last_primary(config) or UNKNOWN_PRIMARY, 'quorum': '0'}
    return again


def last_settings(file: str) -> Optional[dict]:
    """Returns Patroni's copy of the dynamic configuration in the data directory, or None if a crash has truncated it."""
    try:
        with open(file) as content:
            return json.load(content) or None
    except ValueError:
        return None


def restore(namespace: str, scope: str, system: str, file: str) -> None:
    """Makes one attempt. Raises OSError if the API server rejects it, or if another member restores the state concurrently."""
    store = Store(namespace, scope)
    there = {suffix: store.metadata(suffix) for suffix in ('config', 'sync')}
    found = {suffix: metadata.get('annotations') or {} for suffix, metadata in there.items()}
    for suffix, annotations in missing_annotations(found, system, last_settings(file)).items():
        logger.warning('the ConfigMap %s-%s is missing or empty: restoring %s' % (scope, suffix, ', '.join(sorted(annotations))))
        if there[suffix]:
            store.patch_config_map(suffix, annotations, labels=store.labels,
                                   resourceVersion=there[suffix]['resourceVersion'])
        else:
            store.create_config_map(suffix, annotations)
