"""Problems that only a member can see. Its sidecar puts them into an annotation of its pod, and the controller reports them."""
import json
import urllib.parse

from ..common import kube_api
from ..common.watches import Watches

ANNOTATION = 'cdk8s-patterns/problems'
# The reasons of the Events.
SETTING_REJECTED, EVENT_NOT_ENABLED, RESTORE_FAILED = 'SettingRejected', 'ScheduledEventNotEnabled', 'RestoreFailed'
BOOTSTRAP_WAITING = 'BootstrapWaiting'


def publish(namespace: str, pod: str, problems: dict[str, str]) -> None:
    """`problems`: the message for each reason."""
    kube_api.call('PATCH', '/api/v1/namespaces/%s/pods/%s' % (namespace, pod),
                  {'metadata': {'annotations': {ANNOTATION: json.dumps(problems) if problems else None}}}, 'application/merge-patch+json')


def read(namespace: str, cluster: str, watches: Watches) -> dict[str, dict[str, str]]:
    """Returns the problems of each pod."""
    selector = urllib.parse.quote('app.kubernetes.io/instance=' + cluster)
    path = '/api/v1/namespaces/%s/pods?labelSelector=%s' % (namespace, selector)
    pods = watches.watched(path, lambda: kube_api.call('GET', path))['items']
    return {pod['metadata']['name']: json.loads(pod['metadata'].get('annotations', {}).get(ANNOTATION, '{}')) for pod in pods}
