"""Renews the lease of the backup path, or observes that of another cluster (path_lease.py).

It runs in each long-lived pod that reaches the store, whether or not the server is up.
"""
import calendar
import contextlib
import json
import threading
import time
from typing import Callable, Optional

from ..common import kube_api
from ..common.log_once import LogOnce
from . import backup_status
from .lost_backups import LostBackups
from .path_lease import LOST, OWN, Lease, LeaseFile, View

CHECK_SECONDS, OBSERVE_SECONDS = 60, 10
# The holder's next check, and longer than the restart of a single member.
SILENT_SECONDS = 150
# Without a request. A lifecycle rule can expire an object after a day.
RENEW_SECONDS = 6 * 3600
# To a path without lease.json (the backups of 15708ba), an idle PostgreSQL uploads at least every two minutes.
SILENT_WITHOUT_LEASE_SECONDS = 170
# The longest delay of a pod that stops for a hibernation.
STOP_SECONDS = 5
# The ServiceAccount or the Role is deleted. A terminating pod's renewal would make a reinstalled cluster a copy.
UNINSTALLED = (401, 403)


class LeaseKeeper:
    def __init__(self, read_config: Callable[[], dict], open_file: Callable[[dict], LeaseFile]) -> None:
        self.read_config, self.open_file = read_config, open_file
        self.uid: Optional[str] = None
        # the beat of the previous step, and since when each step has seen it
        self.beat: Optional[str] = None
        self.since = 0.0
        self.lost_backups = LostBackups()
        self.log, self.stopping = LogOnce('WARNING'), threading.Event()
        self.thread = threading.Thread(target=self.run, daemon=True)

    def start(self) -> 'LeaseKeeper':
        self.thread.start()
        return self

    def stop(self) -> None:
        """A hibernating cluster has no pod that could renew the lease, so the last renewal says that."""
        if self.hibernates():
            self.stopping.set()
            self.thread.join(STOP_SECONDS)

    def run(self) -> None:
        while not self.stopping.wait(CHECK_SECONDS if self.step() else OBSERVE_SECONDS):
            pass
        self.step()

    def step(self) -> bool:
        """Returns whether this cluster holds the lease."""
        try:
            config = self.read_config()
            is_held = 'backup' in config and self.keep(Lease(config, self.open_file(config), self.uid))
            self.log(None)
            return is_held
        except Exception as error:  # the thread must outlast any response
            # the holder may have had the same outage, so this time isn't silence
            self.beat = None
            self.log('can\'t check the lease of the backup path: %s' % error)
            return False

    def keep(self, lease: Lease) -> bool:
        try:
            status = lease.status()
        except OSError as error:
            if getattr(error, 'code', None) in UNINSTALLED:
                raise
            # a cluster without its API server still runs
            found = lease.read()
            if not (found and lease.is_own(found)):
                raise
            self.renew(lease, found)
            return True
        view = self.view(lease, status)
        # the UIDs differ if the ConfigMap was replaced while this process ran, which no copy can claim
        is_held = view.lease is not None and view.lease['holder'] in (lease.uid, self.uid)
        was_held = view.seen.get('beat') == OWN
        if view.lease and is_held:
            self.renew_and_report(lease, view.lease, status)
            if not was_held:
                lease.record(OWN)
        elif not (view.lease or view.misses_other_lease()) and (was_held or has_backed_up(status, lease.location)):
            lease.take()
        elif was_held:
            lease.record(LOST)
        else:
            self.observe(lease, view)
        self.uid = lease.uid
        return is_held

    def view(self, lease: Lease, status: dict) -> View:
        """Also looks for lost backups, even if the same loss has made the lease unreadable."""
        view = View(status, lease.seen_in(status), None)
        try:
            view = view._replace(lease=lease.read())
        finally:
            with contextlib.suppress(OSError):  # must not keep the holder from answering, and is repeated
                self.lost_backups.check(lease, view, time.monotonic())
        return view

    def renew_and_report(self, lease: Lease, found: dict, status: dict) -> None:
        """A store that refuses the renewal would also refuse a recovery."""
        try:
            self.renew(lease, found)
        except OSError as error:
            failure = backup_status.entry(str(error), location=lease.location)
            backup_status.patch(lease.config['name'], 'lease', failure=failure)
            raise
        if 'lease.failure' in (status.get('data') or {}):
            backup_status.patch(lease.config['name'], 'lease', failure=None)

    def renew(self, lease: Lease, found: dict) -> None:
        hibernates = self.hibernates()
        is_current = lease.is_own(found) and found.get('asleep') == hibernates
        if not is_current or time.time() - found.get('at', 0) >= RENEW_SECONDS or lease.is_requested(found):
            lease.renew(found, hibernates)

    def observe(self, lease: Lease, view: View) -> None:
        beat = lease.beat_of(view.lease)
        if beat != self.beat or not view.seen:
            self.beat, self.since = beat, time.monotonic()
        needed = SILENT_SECONDS if view.lease else SILENT_WITHOUT_LEASE_SECONDS
        is_observed = view.seen == {'beat': beat, 'silent': False} or view.misses_other_lease()
        if not view.seen:
            lease.record(beat)
        if view.lease and (is_observed or not view.seen) and lease.request_renewal(view.lease):
            self.since = time.monotonic()
        elif is_observed and time.monotonic() - self.since >= needed:
            lease.record(beat, silent=True)

    def hibernates(self) -> bool:
        with contextlib.suppress(OSError):
            name = self.read_config()['name']
            path = '/apis/apps/v1/namespaces/%s/statefulsets/%s' % (kube_api.read('namespace'), name)
            return kube_api.call('GET', path, timeout=1)['spec']['replicas'] == 0
        return self.stopping.is_set()


def has_backed_up(status: dict, location: str) -> bool:
    """Whether this cluster has backed up to a path without lease.json. A copied result is older than its ConfigMap."""
    success = json.loads((status.get('data') or {}).get('backup.success', '{}'))
    created = calendar.timegm(time.strptime(status['metadata']['creationTimestamp'], '%Y-%m-%dT%H:%M:%SZ'))
    return success.get('location') == location and success['at'] >= created
