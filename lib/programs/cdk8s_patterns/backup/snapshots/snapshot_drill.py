"""Restores the newest backup into temporary volumes, one member at a time, and runs the user's command on them.

The command runs in the Job `<name>-verify`, from the suspended CronJob of that name. Its volumes are ephemeral, so they are deleted with it.
"""
import copy
import secrets
import time
import urllib.error
from typing import Dict, List, Optional

from ...common import kube_api, logger
from ...common.retries import retry
from . import snapshot_task
from .volume_snapshots import GROUP, by_backup, complete_backups, snapshots_of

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
        uid = replace_job(job_for(verify, template, volumes, settings.get('storageClass')))
        snapshots = ', '.join(part['name'] for part in volumes.values())
        logger.info('the Job %s verifies %s' % (verify, snapshots))
        if not succeeds(verify, uid):
            raise OSError('the verification of %s failed: see kubectl logs job/%s' % (snapshots, verify))
    delete_job(verify)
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
    job = {'apiVersion': 'batch/v1', 'kind': 'Job', **copy.deepcopy(template)}
    job['metadata']['name'] = name
    pod = job['spec']['template']['spec']
    for i, (path, part) in enumerate(volumes.items()):
        claim = {
            'accessModes': ['ReadWriteOnce'], 'storageClassName': storage_class, 'resources': {'requests': {'storage': part['size']}},
            'dataSource': {'apiGroup': GROUP, 'kind': 'VolumeSnapshot', 'name': part['name']},
        }
        pod.setdefault('volumes', []).append({'name': 'restore-%d' % i, 'ephemeral': {'volumeClaimTemplate': {'spec': claim}}})
        pod['containers'][0].setdefault('volumeMounts', []).append({'name': 'restore-%d' % i, 'mountPath': path})
    return job


def replace_job(job: dict) -> str:
    """Returns the UID of the new Job. Unlike a POST, an apply has the name in its path, so a Role can restrict it."""
    name = job['metadata']['name']
    delete_job(name)
    path = batch_path('jobs/%s?fieldManager=drill-%s' % (name, secrets.token_hex(4)))
    return kube_api.call('PATCH', path, job, 'application/apply-patch+yaml', timeout=30)['metadata']['uid']


def delete_job(name: str) -> None:
    try:
        kube_api.call('DELETE', batch_path('jobs/%s?propagationPolicy=Background' % name), timeout=30)
    except urllib.error.HTTPError as error:
        if error.code != 404:
            raise


def succeeds(name: str, uid: str) -> bool:
    """Waits for the end of a Job, which its own deadline guarantees."""
    while True:
        job = retry(lambda: kube_api.call('GET', batch_path('jobs/' + name)), attempts=API_ATTEMPTS)
        if job['metadata']['uid'] != uid:
            raise OSError('another drill has replaced the Job %s' % name)
        status = job.get('status', {})
        ends = {condition['type'] for condition in status.get('conditions', []) if condition['status'] == 'True'} & {'Complete', 'Failed'}
        if ends:
            return ends == {'Complete'}
        time.sleep(POLL_SECONDS)


def batch_path(suffix: str) -> str:
    return '/apis/batch/v1/namespaces/%s/%s' % (kube_api.read('namespace'), suffix)


if __name__ == '__main__':
    snapshot_task.run('drill', drill)
