"""Restores the newest backup into temporary volumes, one member at a time, and runs the user's command on them.

The command runs in a Job from the template of the suspended CronJob `<name>-verify`. Its volumes are ephemeral, so they are deleted with it.
"""
import copy
import time
from typing import Dict, List, Optional

import kube_api
import snapshot_task
from retries import retry
from volume_snapshots import GROUP, by_backup, complete_backups, snapshots_of

MOUNT_PATH = '/restore'
POLL_SECONDS = 3
API_ATTEMPTS = 60


def drill(settings: dict) -> str:
    backups = by_backup(snapshots_of(settings['name']))
    complete = complete_backups(backups)
    if not complete:
        raise OSError('there is no complete backup of %s' % settings['name'])
    newest = max(complete, key=lambda name: complete[name])
    verify = settings['name'] + '-verify'
    template = kube_api.call('GET', batch_path('cronjobs/' + verify), timeout=30)['spec']['jobTemplate']
    for volumes in by_member(newest, backups[newest]):
        job = kube_api.call('POST', batch_path('jobs'), job_for(verify, template, volumes, settings.get('storageClass')), timeout=30)
        name, snapshots = job['metadata']['name'], ', '.join(part['name'] for part in volumes.values())
        print('the Job %s verifies %s' % (name, snapshots), flush=True)
        if not succeeds(name):
            raise OSError('the verification of %s failed: see kubectl logs job/%s' % (snapshots, name))
        kube_api.call('DELETE', batch_path('jobs/%s?propagationPolicy=Background' % name), timeout=30)
    if time.time() - complete[newest] > settings['maximumAgeSeconds']:
        raise OSError('the newest backup, %s, is intact, but older than the schedule allows' % newest)
    return '%s is restored and verified' % newest


def by_member(backup: str, parts: List[dict]) -> List[Dict[str, dict]]:
    """Returns the snapshots of each member by their mount path. They are called `<backup>-<volume>-<ordinal>`, or `<backup>` for a folder."""
    members: Dict[str, Dict[str, dict]] = {}
    for part in parts:
        volume, _, ordinal = part['name'][len(backup) + 1:].rpartition('-')
        members.setdefault(ordinal, {})[('%s/%s' % (MOUNT_PATH, volume)).rstrip('/')] = part
    return list(members.values())


def job_for(name: str, template: dict, volumes: Dict[str, dict], storage_class: Optional[str]) -> dict:
    job = copy.deepcopy(template)
    job['metadata']['generateName'] = name + '-'
    pod = job['spec']['template']['spec']
    for i, (path, part) in enumerate(volumes.items()):
        claim = {
            'accessModes': ['ReadWriteOnce'], 'storageClassName': storage_class, 'resources': {'requests': {'storage': part['size']}},
            'dataSource': {'apiGroup': GROUP, 'kind': 'VolumeSnapshot', 'name': part['name']},
        }
        pod.setdefault('volumes', []).append({'name': 'restore-%d' % i, 'ephemeral': {'volumeClaimTemplate': {'spec': claim}}})
        pod['containers'][0].setdefault('volumeMounts', []).append({'name': 'restore-%d' % i, 'mountPath': path})
    return job


def succeeds(job: str) -> bool:
    """Waits for the end of a Job, which its own deadline guarantees."""
    while True:
        status = retry(lambda: kube_api.call('GET', batch_path('jobs/' + job)), attempts=API_ATTEMPTS).get('status', {})
        ends = {condition['type'] for condition in status.get('conditions', []) if condition['status'] == 'True'} & {'Complete', 'Failed'}
        if ends:
            return ends == {'Complete'}
        time.sleep(POLL_SECONDS)


def batch_path(suffix: str) -> str:
    return '/apis/batch/v1/namespaces/%s/%s' % (kube_api.read('namespace'), suffix)


if __name__ == '__main__':
    snapshot_task.run('drill', drill)
