"""The reports in which an import records its state (importer.py). That of a removed import must not count for the next."""
from typing import Dict, Mapping, Optional

from ...common import kube_api, logger, reports

PHASE = 'import'
STATUS = 'import-status'
REMOVED = 'import-removed'


def changes(is_declared: bool, found: Mapping[str, str]) -> Dict[str, Optional[str]]:
    if is_declared:
        return dict.fromkeys((REMOVED, PHASE, STATUS)) if REMOVED in found else {}
    return {REMOVED: 'true'} if PHASE in found and REMOVED not in found else {}


def update(is_declared: bool, metadata: dict) -> None:
    """`metadata` is that of the StatefulSet. After a failure, the next loop tries again."""
    due = changes(is_declared, reports.of(metadata))
    if not due:
        return
    try:
        reports.write(metadata['namespace'], metadata['name'], due, kube_api.call)
    except OSError as error:
        logger.warning('can\'t update the state of the import: %s' % error)
