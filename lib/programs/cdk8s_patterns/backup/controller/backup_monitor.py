"""Turns the status of backups, drills and log archiving into problems, Events and Prometheus metrics."""
import time
from typing import Callable, Dict, List, Optional

from ...common.watches import Watches
from ...daemon.status_report import timestamp
from ...engine.hooks import Problem
from ..backup_metrics import exposition, gauges, is_alive
from . import archive_backlog
from .first_backup import FirstBackup, is_ready
from .status_scope import StatusScope

SUBJECTS = {'backup': 'the last backup', 'drill': 'the last restore drill', 'archive': 'log archiving'}
OVERDUE = {
    'backup': 'no backup has succeeded since %s: check its CronJob and its Jobs',
    'drill': 'no restore drill has succeeded since %s: check its CronJob and its Jobs',
    'archive': 'writes since %s aren\'t archived: check the store and the logs of the members',
}

Status = Dict[str, Optional[dict]]


class BackupMonitor:
    def __init__(self, cluster: str, config: dict, watches: Optional[Watches] = None) -> None:
        self.scope, self.config = StatusScope(cluster, watches or Watches()), config
        self.first = FirstBackup(config['cronJob'], config['onDemand'])
        if 'replicaSet' in config['onDemand']:
            from .backup_pod import BackupPod  # only the built-in engines have it
            self.first = BackupPod(cluster, config['cronJob'], config['onDemand'])
        self.tasks = [task for task in SUBJECTS if task == 'backup' or config.get(task)]
        self.recorded: Optional[Status] = None
        # what the engine reported last: it knows nothing during a failover
        self.observed: Status = {}
        self.backlogs: archive_backlog.Backlogs = {}

    def check(self, seen: dict, event: Callable[[str, str], None]) -> List[Problem]:
        """Returns the problems, and calls `event(reason, message)` for each new success. A failure here must not stop the reconcile loop."""
        self.backlogs = seen.get('archive_backlogs', {})
        self.observe(seen.get('archive'))
        try:
            previous, self.recorded = self.recorded, self.scope.read(self.config['location'], seen)
            for task in ('backup', 'drill', 'restore'):
                success = self.recorded.get(task + '.success')
                if success and previous is not None and success != previous.get(task + '.success'):
                    event(task.capitalize() + 'Succeeded', '%s: %s' % (timestamp(success['at']), success['message']))
            self.ensure_backup(seen, previous or {})
            return [*archive_backlog.problems(self.backlogs), *filter(None, map(self.problem, self.tasks)),
                    *self.lease_problems()]
        except (OSError, ValueError, KeyError, TypeError) as error:
            return [Problem('BackupStatusUnknown', 'can\'t report the status of backups: %s' % error)]

    def lease_problems(self) -> List[Problem]:
        failure = self.entry('lease', 'failure')
        message = 'can\'t renew the lease of the backup path, which autoRecover has to write too: %s'
        return [Problem('BackupLeaseFailed', message % failure['message'])] if failure else []

    def ensure_backup(self, seen: dict, previous: Status) -> None:
        self.first.clean_up(self.recorded or {})
        success = self.entry('backup', 'success')
        if success or previous.get('claims') != (self.recorded or {}).get('claims'):
            self.first.reset()
        if not (success or self.config['suspended'] or self.is_running('backup')) and is_ready(seen):
            self.first.request()

    def observe(self, archive: Optional[dict]) -> None:
        if archive:
            error = archive.get('error') or archive_backlog.failure(self.backlogs)
            self.observed['archive.failure'] = {'message': error} if error else None
            if archive.get('at'):
                self.observed['archive.success'] = {'at': archive['at']}

    def entry(self, task: str, kind: str) -> Optional[dict]:
        return {**(self.recorded or {}), **self.observed}.get('%s.%s' % (task, kind))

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
        if task == 'drill' and not success:
            success = self.entry('backup', 'first')  # a drill that never starts records no failure
        if success and limit and time.time() - success['at'] > limit:
            return OVERDUE[task] % timestamp(success['at'])
        if task == 'backup' and not success and not self.is_running(task) and self.first.is_late():
            return 'there is no backup yet: check the pods, or start one by kubectl create job --from=cronjob/%s now' % self.config['cronJob']
        return None

    def metrics(self) -> str:
        """Empty until the status has been read, so that a restart of the controller raises no alert."""
        if self.recorded is None:
            return ''
        first = {'backup_first_success_timestamp_seconds': (self.entry('backup', 'first') or {}).get('at', 0)}
        tasks = ''.join(gauges(task, self.entry(task, 'success'), bool(self.failure(task))) for task in self.tasks)
        return tasks + exposition({**first, **archive_backlog.metrics(self.backlogs)})
