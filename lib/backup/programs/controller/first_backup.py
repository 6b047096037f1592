"""Starts a backup while a ready cluster has none.

The permission to create Jobs would let the controller mount any Secret. So it deletes the finished Job of the last scheduled run, and moves
`status.lastScheduleTime` of the CronJob back. Kubernetes then starts this run as a missed one.
"""
import calendar
import time
from typing import Optional

import kube_api
from objects import ignore_not_found
from status_report import timestamp

# The pause doubles with each attempt.
RETRY_SECONDS, MAX_RETRY_SECONDS = 300, 3600


class FirstBackup:
    def __init__(self, cron_job: str, interval_seconds: int) -> None:
        self.cron_job, self.interval_seconds = cron_job, interval_seconds
        self.reset()

    def reset(self) -> None:
        self.first_request: Optional[float] = None
        self.next_request = 0.0
        self.attempts = 0
        self.last_success: Optional[str] = None

    def request(self) -> None:
        now = time.time()
        if now < self.next_request:
            return
        self.first_request = self.first_request or now
        path = batch_path('cronjobs/%s/status' % self.cron_job)
        status = kube_api.call('GET', path).get('status', {})
        # the Job of a custom engine may succeed without recording it
        if status.get('active') or (self.attempts and status.get('lastSuccessfulTime') != self.last_success):
            return
        if status.get('lastScheduleTime'):
            self.delete_job(status['lastScheduleTime'])
        kube_api.call('PATCH', path, {'status': {'lastScheduleTime': timestamp(now - self.interval_seconds)}}, kube_api.MERGE_PATCH)
        print('requested the first backup', flush=True)
        self.next_request = now + min(RETRY_SECONDS * 2**self.attempts, MAX_RETRY_SECONDS)
        self.attempts, self.last_success = self.attempts + 1, status.get('lastSuccessfulTime')

    def delete_job(self, scheduled: str) -> None:
        """Kubernetes names a Job after its scheduled time, in minutes since the epoch."""
        minutes = calendar.timegm(time.strptime(scheduled, '%Y-%m-%dT%H:%M:%SZ')) // 60
        ignore_not_found('DELETE', batch_path('jobs/%s-%d' % (self.cron_job, minutes)), {'propagationPolicy': 'Background'})

    def is_late(self) -> bool:
        return self.first_request is not None and time.time() - self.first_request > RETRY_SECONDS


def batch_path(resource: str) -> str:
    return '/apis/batch/v1/namespaces/%s/%s' % (kube_api.read('namespace'), resource)


def is_ready(seen: dict) -> bool:
    """Whether all members run with the current settings, and the declared objects exist."""
    current = [pod for pod in seen['pods'].values() if pod['ready'] and not pod['outdated'] and not pod['leaving']]
    return seen['settled'] and seen['provisioned'] is not None and len(current) == len(seen['pods']) > 0
