"""Runs the commands `before` and `after` in the pods that mount a set of claims."""
import contextlib
from typing import Collection, Dict, Iterator, List

from ...common import kube_api
from . import pod_exec

TIMEOUT_SECONDS = 600


@contextlib.contextmanager
def around(claims: Collection[str], hooks: Dict[str, List[str]]) -> Iterator[None]:
    """`after` runs in each pod in which `before` was started, also after a failure: otherwise a program could remain frozen."""
    with contextlib.ExitStack() as stack:
        for pod, container in containers_of(claims).items() if hooks else ():
            stack.callback(run, hooks, 'after', pod, container)
            run(hooks, 'before', pod, container)
        yield


def containers_of(claims: Collection[str]) -> Dict[str, str]:
    """Returns the main container of each running pod that mounts one of the claims, except for those of Jobs and backups."""
    pods = kube_api.call('GET', '/api/v1/namespaces/%s/pods?fieldSelector=status.phase%%3DRunning' % kube_api.read('namespace'), timeout=30)
    found = {
        pod['metadata']['name']: main_container(pod) for pod in pods['items']
        if any(volume.get('persistentVolumeClaim', {}).get('claimName') in claims for volume in pod['spec'].get('volumes', []))
        and not any(owner['kind'] == 'Job' for owner in pod['metadata'].get('ownerReferences', []))
        and pod['metadata'].get('labels', {}).get('app.kubernetes.io/component') != 'backup'
    }
    if not found:
        raise OSError('no running pod mounts %s, so the commands can\'t run' % ', '.join(claims))
    return found


def main_container(pod: dict) -> str:
    """The choice of kubectl: service meshes set the annotation when they put their proxy first."""
    return pod['metadata'].get('annotations', {}).get('kubectl.kubernetes.io/default-container') or pod['spec']['containers'][0]['name']


def run(hooks: Dict[str, List[str]], hook: str, pod: str, container: str) -> None:
    if hook in hooks:
        try:
            pod_exec.run(pod, container, hooks[hook], TIMEOUT_SECONDS)
        except OSError as error:
            raise OSError('the command `%s` failed in %s: %s' % (hook, pod, error)) from None
