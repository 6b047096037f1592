"""Records a completed migration as a key of a ConfigMap. The pods that need the migration wait for this key.

The argument is a JSON file that names the ConfigMap. The key is the name of this pod's Job.
"""
import datetime
import json
import os
import sys

from ..common import kube_api, logger
from ..common.retries import retry

# A migration must not run again only because the API server was unavailable.
ATTEMPTS = 60
PAUSE_SECONDS = 2


def entry(wanted, job, now):
    """Returns the ConfigMap with the key of this Job. The keys of other versions remain, for rollbacks."""
    return {'apiVersion': 'v1', 'kind': 'ConfigMap', 'metadata': {'name': wanted['name'], 'annotations': wanted['annotations']}, 'data': {job: now}}


def record(wanted, job, namespace, now, call=kube_api.call):
    """A server-side apply creates the ConfigMap if necessary. Each Job is its own field manager, so it removes no key of another Job."""
    path = '/api/v1/namespaces/%s/configmaps/%s?fieldManager=%s&force=true' % (namespace, wanted['name'], job)
    call('PATCH', path, entry(wanted, job, now), 'application/apply-patch+yaml')


def main():
    namespace, job = kube_api.read('namespace'), os.environ['JOB']
    now = datetime.datetime.now(datetime.timezone.utc).strftime('%Y-%m-%dT%H:%M:%SZ')
    with open(sys.argv[1]) as file:
        wanted = json.load(file)
    retry(lambda: record(wanted, job, namespace, now), attempts=ATTEMPTS, seconds=PAUSE_SECONDS)
    logger.info('done: %s of the ConfigMap %s' % (job, wanted['name']))


if __name__ == '__main__':
    main()
