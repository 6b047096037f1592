"""Exports the status of the backups of an app, which has no controller. The argument is the file with the settings (snapshot-job.ts)."""
import json
import signal
import sys
from pathlib import Path
from typing import List

from ...daemon import main_loop
from .. import backup_status
from ..backup_metrics import exposition, gauges, is_alive, serve


def metrics(name: str, tasks: List[str]) -> str:
    """Raises OSError while the API server is unavailable, which fails the scrape."""
    status = backup_status.read(name)
    # for the alert on a drill that never starts
    if 'backup.success' in status and 'backup.first' not in status:
        backup_status.write(name, {'backup.first': status['backup.success']})
    first = exposition({'backup_first_success_timestamp_seconds': status.get('backup.first', {}).get('at', 0)})

    def has_failed(task: str) -> bool:
        heartbeat = status.get(task + '.running')
        return task + '.failure' in status or (heartbeat is not None and not is_alive(heartbeat))

    return ''.join(gauges(task, status.get(task + '.success'), has_failed(task)) for task in tasks) + first


if __name__ == '__main__':
    settings = json.loads(Path(sys.argv[1]).read_bytes())
    main_loop.exit_on_sigterm()
    serve(settings['port'], lambda: metrics(settings['name'], settings['tasks']))
    signal.pause()
