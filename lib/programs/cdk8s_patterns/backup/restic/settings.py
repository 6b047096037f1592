"""The configuration of a backup by restic (restic-backup.ts), and the keys of its status (backup_status.py).

A group is the repositories of one pod: a folder, the claims of a member, or the Secrets. With several groups, their
tasks are `backup-0`, `backup-1` and so on, from which the controller derives the results of `backup`. The task
`volumes` of a group has a `wait` with its reason, or is `ready`.
"""
import json
import os
from pathlib import Path

from ..job.backup_job import CONFIG


def read() -> dict:
    return json.loads(Path(CONFIG).read_bytes())


def own_group() -> int:
    """The pods of a drill are those of an indexed Job."""
    return int(os.environ.get('BACKUP_GROUP') or os.environ.get('JOB_COMPLETION_INDEX') or 0)


def task_of(config: dict, task: str, group: int) -> str:
    return task if len(config['groups']) == 1 else '%s-%d' % (task, group)


def location_of(config: dict) -> str:
    return '%(endpoint)s/%(bucket)s/%(path)s' % config['backup']['location']


def needs_first_backup(config: dict, status: dict, group: int) -> bool:
    """Whether the controller has opened the repositories of the present path, and the group has no backup there."""
    success = status.get(task_of(config, 'backup', group) + '.success', {})
    return not config['suspended'] and status.get('repositories') == location_of(config) != success.get('location')
