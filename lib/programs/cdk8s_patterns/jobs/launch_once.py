"""Runs the Job of a BootstrapJob unless its success is recorded, and waits for the result.

The argument is JSON with the name of the Job and of its CronJob, the name of the marker, and the annotations of both new objects.
"""
import json
import os
import sys
import time
import urllib.error
from typing import Callable, Optional, Tuple

from ..common import kube_api
from ..common.log_once import LogOnce

VERSION = 'cdk8s-patterns/config'
PROGRAM_FAILED = 3
PAUSE_SECONDS = 2


def version_of(manifest: dict) -> Optional[str]:
    return manifest['metadata'].get('annotations', {}).get(VERSION)


def has_condition(job: dict, kind: str) -> bool:
    return any(one['type'] == kind and one['status'] == 'True' for one in job.get('status', {}).get('conditions') or [])


def step(wanted: dict, version: str, namespace: str, call: Callable = kube_api.call) -> Tuple[Optional[int], str]:
    """Makes at most one change. Returns the exit code, or None to continue, and a message."""
    def get(path: str) -> Optional[dict]:
        try:
            return call('GET', path)
        except urllib.error.HTTPError as error:
            if error.code != 404:
                raise
            return None

    def create(path: str, manifest: dict, labels: dict) -> None:
        metadata = {'name': path.rsplit('/', 1)[1], 'labels': labels, 'annotations': {**wanted['annotations'], VERSION: version}}
        call('PATCH', '%s?fieldManager=launch-%s' % (path, version), {**manifest, 'metadata': metadata}, 'application/apply-patch+yaml')

    name = wanted['name']
    marker_path = '/api/v1/namespaces/%s/configmaps/%s' % (namespace, wanted['marker'])
    job_path, template_path = ('/apis/batch/v1/namespaces/%s/%s/%s' % (namespace, kind, name) for kind in ('jobs', 'cronjobs'))
    job = get(job_path)
    if get(marker_path) is not None:
        return 0, 'the ConfigMap %s records that the Job has succeeded' % wanted['marker']
    if job is not None:
        if version_of(job) is None:
            return PROGRAM_FAILED, 'an unrelated Job is called %s: delete it, or use another name' % name
        if has_condition(job, 'Complete'):
            # without labels, so that a deletion by label keeps it, like the data that it stands for
            create(marker_path, {'apiVersion': 'v1', 'kind': 'ConfigMap', 'data': {'completed': job['status']['completionTime']}}, {})
            return 0, 'the Job %s has succeeded' % name
        if not has_condition(job, 'Failed'):
            return None, 'waiting for the Job %s' % name
        if version_of(job) == version:
            return PROGRAM_FAILED, 'the Job %s has failed: see kubectl logs job/%s' % (name, name)
    cron_job = get(template_path)
    if cron_job is None or version_of(cron_job) != version:
        return None, 'waiting for version %s of the CronJob %s' % (version, name)
    if job is not None:
        call('DELETE', job_path, {'propagationPolicy': 'Background', 'preconditions': {'uid': job['metadata']['uid']}})
        return None, 'deleted the failed Job of another version'
    template = cron_job['spec']['jobTemplate']
    create(job_path, {'apiVersion': 'batch/v1', 'kind': 'Job', 'spec': template['spec']}, template['metadata']['labels'])
    return None, 'created the Job %s' % name


def main() -> int:
    wanted, namespace, log = json.loads(sys.argv[1]), kube_api.read('namespace'), LogOnce()
    while True:
        try:
            code, message = step(wanted, os.environ['VERSION'], namespace)
        except OSError as error:
            code, message = None, 'trying again: %s' % error
        log(message)
        if code is not None:
            return code
        time.sleep(PAUSE_SECONDS)


if __name__ == '__main__':
    sys.exit(main())
