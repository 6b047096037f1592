"""Serves the status of backups (backup_status.py) as Prometheus metrics."""
import time
from typing import Callable, Dict, Optional

from ..daemon import http_server
from . import backup_status

KILLED_AFTER_SECONDS = 4 * backup_status.HEARTBEAT_SECONDS


def is_alive(heartbeat: Optional[dict]) -> bool:
    return heartbeat is not None and time.time() - heartbeat['at'] <= KILLED_AFTER_SECONDS


def gauges(task: str, success: Optional[dict], failed: bool) -> str:
    return exposition({task + '_last_success_timestamp_seconds': int((success or {}).get('at', 0)), task + '_failed': int(failed)})


def exposition(values: Dict[str, float]) -> str:
    return ''.join('# TYPE cdk8s_patterns_%s gauge\ncdk8s_patterns_%s %s\n' % (name, name, value) for name, value in values.items())


def serve(port: int, metrics: Callable[[], str]) -> http_server.Server:
    return http_server.Server(port, lambda _: (200, metrics())).start()
