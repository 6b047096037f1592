"""Problems that only a member can see. Its sidecar puts them into an annotation of its pod, and the controller reports them."""
import json
from typing import Any

from ..common import kube_api

ANNOTATION = 'cdk8s-patterns/problems'
# The reasons of the Events.
SETTING_REJECTED, EVENT_NOT_ENABLED, RESTORE_FAILED = 'SettingRejected', 'ScheduledEventNotEnabled', 'RestoreFailed'
BOOTSTRAP_WAITING = 'BootstrapWaiting'


def publish(namespace: str, pod: str, problems: dict[str, str]) -> None:
    """`problems`: the message for each reason."""
    kube_api.call('PATCH', '/api/v1/namespaces/%s/pods/%s' % (namespace, pod),
                  {'metadata': {'annotations': {ANNOTATION: json.dumps(problems) if problems else None}}}, 'application/merge-patch+json')


def read(pods: dict[str, Any]) -> dict[str, dict[str, str]]:
    """Returns the problems of each pod that the controller has observed."""
    return {name: json.loads(pod['problems'] or '{}') for name, pod in pods.items()}
