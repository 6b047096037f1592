"""Runs a backup or a drill, and reports its result in the status (backup_status.py) and as an Event of its CronJob."""
import contextlib
import json
import sys
import time
from pathlib import Path
from typing import Callable, NoReturn

from ...common import kube_api
from ..job import backup_job


def run(task: str, work: Callable[[dict], str]) -> NoReturn:
    """`work` gets the settings (snapshot-job.ts) from the file that the first argument names, and returns a summary."""
    settings = json.loads(Path(sys.argv[1]).read_bytes())
    cron_job = '%s-%s' % (settings['name'], task)

    def reported() -> str:
        try:
            summary = work(settings)
        except BaseException as error:
            event(cron_job, 'Warning', task.capitalize() + 'Failed', backup_job.describe(error))
            raise
        event(cron_job, 'Normal', task.capitalize() + 'Succeeded', summary)
        return summary

    backup_job.run(settings['name'], task, reported)


def event(cron_job: str, severity: str, reason: str, message: str) -> None:
    namespace, now = kube_api.read('namespace'), time.strftime('%Y-%m-%dT%H:%M:%SZ', time.gmtime())
    with contextlib.suppress(OSError):
        kube_api.call('POST', '/api/v1/namespaces/%s/events' % namespace, {
            'metadata': {'generateName': cron_job + '-'}, 'type': severity, 'reason': reason, 'message': message,
            'involvedObject': {'apiVersion': 'batch/v1', 'kind': 'CronJob', 'namespace': namespace, 'name': cron_job},
            'firstTimestamp': now, 'lastTimestamp': now,
        })
