"""The sidecar's second thread, for work that must not delay a failover: scheduled events, and reports to the controller."""
import threading
import time
from typing import Callable, Optional

from ...common.log_once import LogOnce
from .. import group, reports
from ..member_status import Status
from . import restore_request, settings
from .scheduled_events import ScheduledEvents

PAUSE_SECONDS = 1


class Maintenance(threading.Thread):
    def __init__(self, me: str, namespace: str, status: Callable[[], Optional[Status]],
                 waiting: Callable[[], Optional[str]] = lambda: None) -> None:
        """`status()` returns the last status of the local server, and `waiting()` why it doesn't start the group."""
        super().__init__(daemon=True)
        self.me, self.namespace, self.status, self.waiting = me, namespace, status, waiting
        self.events, self.log = ScheduledEvents(), LogOnce('WARNING')
        self.unknown_events: list[str] = []
        self.published: Optional[dict] = None

    def run(self) -> None:
        while True:
            for what, task in (('report problems', self.report), ('reconcile the scheduled events', self.reconcile_events)):
                try:
                    task()
                    self.log(None, what)
                except (OSError, ValueError) as error:
                    self.log('cannot %s: %s' % (what, error), what)
            time.sleep(PAUSE_SECONDS)

    def reconcile_events(self) -> None:
        self.unknown_events = self.events.reconcile() if group.is_writable(self.status()) else []

    def report(self) -> None:
        problems: dict[str, str] = {}
        if settings.REJECTED.exists():
            problems[reports.SETTING_REJECTED] = '%s %s: correct the parameters, and apply again' % (self.me, settings.REJECTED.read_text('utf-8'))
        if restore_request.FAILURE.exists():
            problems[reports.RESTORE_FAILED] = '%s can\'t restore the backup: %s' % (self.me, restore_request.FAILURE.read_text('utf-8'))
        why, mine = self.waiting(), self.status()
        if why and not (mine and mine['state'] in ('ONLINE', 'RECOVERING')):
            problems[reports.BOOTSTRAP_WAITING] = '%s doesn\'t start the group: %s' % (self.me, why)
        if self.unknown_events:
            problems[reports.EVENT_NOT_ENABLED] = ('scheduled events don\'t run, because no member knows whether they were enabled: '
                                                   'run ALTER EVENT with ENABLE or DISABLE for ' + ', '.join(self.unknown_events[:10]))
        if problems != self.published:
            reports.publish(self.namespace, self.me, problems)
            self.published = problems
