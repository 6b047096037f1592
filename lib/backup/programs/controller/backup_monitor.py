"""Turns the status of backups, drills and log archiving into problems, Events and Prometheus metrics."""
import time
from typing import Callable, Dict, List, Optional

import backup_status
from backup_metrics import gauges, is_alive, serve
from first_backup import FirstBackup, is_ready
from hooks import Problem
from status_report import timestamp

SUBJECTS = {'backup': 'the last backup', 'drill': 'the last restore drill', 'archive': 'log archiving'}
OVERDUE = {
    'backup': 'no backup has succeeded since %s: check its CronJob and its Jobs',
    'drill': 'no restore drill has succeeded since %s: check its CronJob and its Jobs',
    'archive': 'writes since %s aren\'t archived: check the store and the logs of the members',
}

Status = Dict[str, Optional[dict]]


class BackupMonitor:
    def __init__(self, cluster: str, config: dict) -> None:
        self.cluster, self.config = cluster, config
        self.first = FirstBackup(config['cronJob'], config['fullIntervalSeconds'])
        self.tasks = [task for task in SUBJECTS if task == 'backup' or config.get(task)]
        self.recorded: Optional[Status] = None
        # what the engine reported last: it knows nothing during a failover
        self.observed: Status = {}
        if config.get('metricsPort'):
            serve(config['metricsPort'], self.metrics)

    def check(self, seen: dict, event: Callable[[str, str], None]) -> List[Problem]:
        """Returns the problems, and calls `event(reason, message)` for each new success. A failure here must not stop the reconcile loop."""
        self.observe(seen.get('archive'))
        try:
            previous, self.recorded = self.recorded, self.read()
            for task in ('backup', 'drill'):
                success = self.recorded.get(task + '.success')
                if success and previous is not None and success != previous.get(task + '.success'):
                    event(task.capitalize() + 'Succeeded', '%s: %s' % (timestamp(success['at']), success['message']))
            if not (self.config['suspended'] or self.entry('backup', 'success') or self.is_running('backup')) and is_ready(seen):
                self.first.request()
            return list(filter(None, map(self.problem, self.tasks)))
        except (OSError, ValueError, KeyError, TypeError) as error:
            return [Problem('BackupStatusUnknown', 'can\'t report the status of backups: %s' % error)]

    def read(self) -> Status:
        recorded = backup_status.read(self.cluster)
        if recorded.get('location') == self.config.get('location'):
            return recorded
        backup_status.set_location(self.cluster, self.config['location'], recorded)
        return backup_status.read(self.cluster)

    def observe(self, archive: Optional[dict]) -> None:
        if archive:
            self.observed['archive.failure'] = archive.get('error') and {'message': archive['error']}
            if archive.get('at'):
                self.observed['archive.success'] = {'at': archive['at']}

    def entry(self, task: str, kind: str) -> Optional[dict]:
        return {**self.recorded, **self.observed}.get('%s.%s' % (task, kind))

    def is_running(self, task: str) -> bool:
        return is_alive(self.entry(task, 'running'))

    def problem(self, task: str) -> Optional[Problem]:
        failure = self.failure(task)
        message = failure or self.overdue(task)
        return Problem(task.capitalize() + ('Failed' if failure else 'Overdue'), message) if message else None

    def failure(self, task: str) -> Optional[str]:
        heartbeat, failure = self.entry(task, 'running'), self.entry(task, 'failure')
        if heartbeat and not self.is_running(task):
            return '%s ended without a result: check whether the pod %s was evicted or ran out of memory' % (SUBJECTS[task], heartbeat['message'])
        return '%s failed: %s' % (SUBJECTS[task], failure['message']) if failure else None

    def overdue(self, task: str) -> Optional[str]:
        success, limit = self.entry(task, 'success'), self.config['maximumAgeSeconds'].get(task)
        if success and limit and time.time() - success['at'] > limit:
            return OVERDUE[task] % timestamp(success['at'])
        if task == 'backup' and not success and not self.is_running(task) and self.first.is_late():
            return 'there is no backup yet: check the Jobs, or start one by kubectl create job --from=cronjob/%s now' % self.config['cronJob']
        return None

    def metrics(self) -> str:
        """Empty until the status has been read, so that a restart of the controller raises no alert."""
        tasks = self.tasks if self.recorded is not None else ()
        return ''.join(gauges(task, self.entry(task, 'success'), bool(self.failure(task))) for task in tasks)
