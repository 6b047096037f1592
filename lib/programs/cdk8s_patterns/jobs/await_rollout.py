"""Waits until the rollouts that precede a migration are complete.

The argument is a JSON file with the Deployments, and the annotation that identifies their new version: its value is the name of this pod's Job.
"""
import json
import os
import sys
import time

from ..common import kube_api, logger
from ..common.log_once import LogOnce

PAUSE_SECONDS = 2


def waits_for(deployment, annotation, job):
    """Returns why the rollout of a Deployment is incomplete, or None."""
    metadata, spec, status = deployment['metadata'], deployment['spec'], deployment.get('status', {})
    name, wanted = metadata['name'], spec.get('replicas', 1)
    if metadata.get('annotations', {}).get(annotation) != job:
        return '%s: is not at the version of %s' % (name, job)
    if status.get('observedGeneration', 0) < metadata.get('generation', 0):
        return '%s: the Deployment controller has not observed the new version' % name
    if status.get('updatedReplicas', 0) < wanted:
        return '%s: %d of %d pods are updated' % (name, status.get('updatedReplicas', 0), wanted)
    if status.get('replicas', 0) > status.get('updatedReplicas', 0):
        return '%s: %d old pods are still running' % (name, status['replicas'] - status.get('updatedReplicas', 0))
    if status.get('availableReplicas', 0) < wanted:
        return '%s: %d of %d pods are available' % (name, status.get('availableReplicas', 0), wanted)
    return None


def first_incomplete(wanted, job, namespace, call=kube_api.call):
    """Returns the reason of the first incomplete rollout, or None."""
    for name in wanted['deployments']:
        path = '/apis/apps/v1/namespaces/%s/deployments/%s' % (namespace, name)
        reason = waits_for(call('GET', path), wanted['annotation'], job)
        if reason is not None:
            return reason
    return None


def wait(attempt, pause=time.sleep):
    """Has no timeout: `activeDeadlineSeconds` of the Job applies."""
    log = LogOnce()
    while True:
        try:
            reason = attempt()
        except OSError as error:
            reason = 'trying again: %s' % error
        if reason is None:
            return
        log(reason)
        pause(PAUSE_SECONDS)


def main():
    namespace, job = kube_api.read('namespace'), os.environ['JOB']
    with open(sys.argv[1]) as file:
        wanted = json.load(file)
    wait(lambda: first_incomplete(wanted, job, namespace))
    logger.info('rolled out: %s' % ', '.join(wanted['deployments']))


if __name__ == '__main__':
    main()
