"""Starts a backup while a ready cluster has none.

The permission to create Jobs would let the controller mount any Secret. So it moves `status.lastScheduleTime` of the
CronJob `<name>-backup-now` back by one interval, and Kubernetes starts a Job from its template (on-demand.ts).
"""
import time
from typing import Optional

from ...common import kube_api, logger
from ...daemon.status_report import timestamp

# The pause doubles with each attempt.
RETRY_SECONDS, MAX_RETRY_SECONDS = 300, 3600


class FirstBackup:
    def __init__(self, cron_job: str, on_demand: dict) -> None:
        """`on_demand` has the name, `cronJob`, and the `intervalSeconds` of the CronJob that runs on request."""
        self.cron_job, self.on_demand = cron_job, on_demand
        self.reset()

    def reset(self) -> None:
        self.first_request: Optional[float] = None
        self.next_request = 0.0
        self.attempts = 0
        self.last_successes: list = []

    def request(self) -> None:
        now = time.time()
        if now < self.next_request:
            return
        self.first_request = self.first_request or now
        if self.start(now):
            logger.info('requested the first backup')
            self.next_request = now + min(RETRY_SECONDS * 2**self.attempts, MAX_RETRY_SECONDS)
            self.attempts += 1

    def start(self, now: float) -> bool:
        try:
            cron_jobs = [kube_api.call('GET', status_path(name)) for name in (self.cron_job, self.on_demand['cronJob'])]
        except OSError as error:
            if getattr(error, 'code', None) == 404:
                return False  # Argo CD creates CronJobs in its last wave
            raise
        statuses = [one.get('status', {}) for one in cron_jobs]
        if any(status.get('active') for status in statuses) or cron_jobs[0].get('spec', {}).get('suspend'):
            return False
        # a Job is named after its minute, so Kubernetes would take the finished one for this run
        if statuses[1].get('lastScheduleTime', '').startswith(timestamp(now).rpartition(':')[0]):
            return False
        successes = [status.get('lastSuccessfulTime') for status in statuses]
        # the Job of a custom engine may succeed without recording it
        if self.attempts and successes != self.last_successes:
            return False
        status = {'lastScheduleTime': timestamp(now - self.on_demand['intervalSeconds'])}
        kube_api.call('PATCH', status_path(self.on_demand['cronJob']), {'status': status}, kube_api.MERGE_PATCH)
        self.last_successes = successes
        return True

    def clean_up(self, status: dict) -> None:
        """A Job ends by itself."""

    def is_late(self) -> bool:
        return self.first_request is not None and time.time() - self.first_request > RETRY_SECONDS


def status_path(cron_job: str) -> str:
    return '/apis/batch/v1/namespaces/%s/cronjobs/%s/status' % (kube_api.read('namespace'), cron_job)


def is_ready(seen: dict) -> bool:
    """Whether all members run with the current settings, and the declared objects exist."""
    current = [pod for pod in seen['pods'].values() if pod['ready'] and not pod['outdated'] and not pod['leaving']]
    return seen['settled'] and seen['provisioned'] is not None and len(current) == len(seen['pods']) > 0
