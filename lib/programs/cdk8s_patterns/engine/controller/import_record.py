"""The annotations in which an import records its state (importer.py). That of a removed import must not count for the next."""
from typing import Dict, Optional

from ...common import kube_api, logger, reports

PHASE = 'cdk8s-patterns/import'
STATUS = 'cdk8s-patterns/import-status'
REMOVED = 'cdk8s-patterns/import-removed'


def changes(is_declared: bool, annotations: Dict[str, str]) -> Dict[str, Optional[str]]:
    if is_declared:
        return dict.fromkeys((REMOVED, PHASE, STATUS)) if REMOVED in annotations else {}
    return {REMOVED: 'true'} if PHASE in annotations and REMOVED not in annotations else {}


def update(is_declared: bool, metadata: dict) -> None:
    """`metadata` is that of the StatefulSet. After a failure, the next loop tries again."""
    annotations = changes(is_declared, metadata.get('annotations') or {})
    if not annotations:
        return
    try:
        reports.write(metadata['namespace'], metadata['name'], annotations, kube_api.call)
    except OSError as error:
        logger.warning('can\'t update the state of the import: %s' % error)
