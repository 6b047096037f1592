"""Derives the results of a whole backup from those of its groups. Pure functions of the status."""
import time
from typing import Dict, List, Optional

from ...daemon.status_report import timestamp
from ..backup_metrics import exposition, gauges, is_alive
from . import settings

SUBJECTS = {'backup': 'the last backup', 'drill': 'the last restore drill'}


def tasks_of(config: dict) -> List[str]:
    return [task for task in SUBJECTS if task in config['maximumAgeSeconds']]


def derived(config: dict, status: dict, store_problem: Optional[str]) -> Dict[str, Optional[object]]:
    """Returns the entries that the status should have. None stands for one that it should lack."""
    scope = [settings.location_of(config), config.get('secrets')]
    # the results are about another path, or other Secrets
    if status.get('scope', scope) != scope:
        return {**{key: None for key in status if key.startswith(tuple(SUBJECTS))}, 'scope': scope}
    entries: dict = {'scope': scope}
    for task in tasks_of(config):
        successes = [status.get(name + '.success') or {} for name in names_of(config, task)]
        entries[task + '.success'] = min(successes, key=lambda one: one['at']) if all(successes) else None
    entries['backup.first'] = status.get('backup.first') or entries['backup.success']
    # an earlier failure is no reason for the wait of a new volume
    waits = 'pods' in config and any(name + '.ready' not in status for name in names_of(config, 'volumes'))
    problems = [failure(config, status, task) or overdue(config, entries, task) for task in tasks_of(config)
                if not waits]
    return {**entries, 'why': '; '.join(filter(None, [store_problem, *problems])) or None}


def names_of(config: dict, task: str) -> List[str]:
    return [settings.task_of(config, task, group) for group in range(len(config['groups']))]


def failure(config: dict, status: dict, task: str) -> Optional[str]:
    for name in names_of(config, task):
        heartbeat = status.get(name + '.running')
        if heartbeat and not is_alive(heartbeat):
            return ('%s ended without a result: check whether the pod %s was evicted or ran out of memory'
                    % (SUBJECTS[task], heartbeat['message']))
        if name + '.failure' in status:
            return '%s failed: %s' % (SUBJECTS[task], status[name + '.failure']['message'])
    return None


def overdue(config: dict, entries: dict, task: str) -> Optional[str]:
    success = entries[task + '.success'] or entries['backup.first']
    if success and time.time() - success['at'] > config['maximumAgeSeconds'][task]:
        return 'no %s has succeeded since %s: check its CronJob and its Jobs' % (task, timestamp(success['at']))
    return None


def metrics(config: dict, status: dict) -> str:
    first = exposition({'backup_first_success_timestamp_seconds': status.get('backup.first', {}).get('at', 0)})
    return ''.join(gauges(task, status.get(task + '.success'), bool(failure(config, status, task)))
                   for task in tasks_of(config)) + first
