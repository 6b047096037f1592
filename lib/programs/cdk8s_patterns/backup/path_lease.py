"""The lease of a backup path: of all clusters with this path, only its holder writes and expires there.

A copy has the manifests, the volumes and the objects of its original, but no object's UID. So the holder is the UID of
the status ConfigMap. It gives the lease a new random `beat` on request (lease_keeper.py), and otherwise rarely, because
a versioned bucket keeps each write.

Every other cluster records the first beat that it sees, and requests a new one. It takes the lease only if that beat
has stayed for minutes after the request.

No beat returns, so a cluster that has once seen another one alive never takes the lease by itself. The rule compares no
clocks and needs no conditional write: of two writers the later one wins, and each write of data checks the lease again.
"""
import contextlib
import hashlib
import json
import secrets
import time
from typing import Any, Callable, NamedTuple, Optional, Protocol

from ..common import kube_api, logger
from ..engine.approval import DIGEST_LENGTH, KEPT_BY_FLUX
from ..engine.hooks import ENDS_BY_ITSELF
from . import backup_status, path_history

FILE = 'lease.json'
# Names the beat that the holder is to replace. It is all that another cluster writes.
REQUEST = 'lease-request.json'
# Annotations of the status ConfigMap: what this cluster has seen, and the user's decision.
SEEN, TAKE_OVER = 'cdk8s-patterns/lease-seen', 'cdk8s-patterns/take-over'
# Recorded in place of a beat while this cluster holds the lease, and when another one has taken it.
OWN, LOST = 'own', 'lost'
# Begins the beat of a path without lease.json, as in the backups of 15708ba.
NO_LEASE = 'after '
# For the write of a cluster that has taken the lease at the same time.
SETTLE_SECONDS = 2
# A Job waits five minutes for the result of the observation.
JOB_ATTEMPTS, JOB_PAUSE_SECONDS = 60, 5


class NotHeld(OSError):
    """This cluster must not write to the path."""


class Undecided(NotHeld):
    """The path hasn't been observed for long enough."""


class LeaseFile(Protocol):
    """An engine's access to its path. All methods raise OSError."""

    def read(self, name: str = FILE) -> Any:
        """Returns the parsed file, or None if it is missing or isn't JSON."""

    def write(self, content: dict, name: str = FILE) -> None:
        """Replaces the file."""

    def has_backup(self) -> bool:
        """Whether a full backup is stored."""

    def newest(self) -> str:
        """Names the last upload: the only sign of life on a path without lease.json, as in the backups of 15708ba."""


class View(NamedTuple):
    """The status ConfigMap, its annotation SEEN if that is about this cluster and path, and the lease."""
    status: dict
    seen: dict
    lease: Optional[dict]

    def misses_other_lease(self) -> bool:
        """Whether the lease of another cluster was deleted or damaged. If that cluster runs, it replaces the file."""
        beat = self.seen.get('beat', OWN)
        return not self.lease and beat != OWN and not beat.startswith(NO_LEASE)


class Lease:
    def __init__(self, config: dict, file: LeaseFile, uid: Optional[str] = None) -> None:
        """`config`: /etc/backup/config.json. With a known `uid`, the holder doesn't need the API server."""
        self.config, self.file, self.uid = config, file, uid
        self.location = '%(endpoint)s/%(bucket)s/%(path)s' % config['backup']['location']

    def require(self, check_history: Callable[[], None] = lambda: None, may_force: bool = False) -> None:
        """Call it before a write. Takes a free lease, unless `check_history` raises because the path has other data.

        `may_force`: the user may take the path from a cluster that has run meanwhile. That would mix two logs.
        """
        if self.uid and self.is_own(self.read()):
            return
        view = self.view()
        if not self.is_own(view.lease):
            check_history()
            if view.lease or view.misses_other_lease():
                self.check_free(view, may_force)
            self.take()

    def wait(self, check_history: Callable[[], None] = lambda: None, may_force: bool = False) -> None:
        """Like `require`, for a Job."""
        for _ in range(JOB_ATTEMPTS):
            with contextlib.suppress(Undecided):
                return self.require(check_history, may_force)
            time.sleep(JOB_PAUSE_SECONDS)
        return self.require(check_history, may_force)

    def before_bootstrap(self, start: path_history.Start) -> path_history.Start:
        """With `autoRecover`, a cluster without data takes the path before it starts, or waits."""
        if start.how == path_history.WAIT or not self.config['backup'].get('autoRecover'):
            return start
        try:
            view = self.view()
            if not self.is_own(view.lease):
                if view.lease or view.misses_other_lease() or start.how == path_history.RECOVER:
                    self.check_free(view, may_force=True, is_empty=True)
                self.take()
        except OSError as error:
            why = str(error) if isinstance(error, NotHeld) else 'can\'t take the lease of the backup path: %s' % error
            return path_history.Start(path_history.WAIT, why)
        return start

    def check_free(self, view: View, may_force: bool, is_empty: bool = False) -> None:
        lease = view.lease or {}
        subject = 'the backup path %s' % self.config['backup']['location']['path']
        where = ' in the namespace %s' % lease['namespace'] if 'namespace' in lease else ''
        is_missing = view.misses_other_lease()
        has_run = bool(view.seen) and not is_missing and view.seen['beat'] != self.beat_of(view.lease)
        if has_run:
            state = 'was taken over by' if view.seen['beat'] in (OWN, LOST) else 'is in use by'
            problem = '%s %s another cluster%s' % (subject, state, where)
        elif lease.get('asleep', lease.get('hibernates')):
            problem = '%s belongs to a hibernating cluster%s' % (subject, where)
        elif is_missing or not view.seen.get('silent'):
            if view.seen and lease:
                self.request_renewal(lease)  # raises the reason if the keeper can't begin its observation
            raise Undecided('%s was used by another cluster%s, and is observed for up to three minutes to see whether '
                            'that still runs: %s' % (subject, where, ENDS_BY_ITSELF))
        elif lease.get('host') == self.config['hosts'][0] and lease.get('namespace') != kube_api.read('namespace'):
            problem = '%s belongs to a cluster with the same manifests%s' % (subject, where)
        else:
            return
        problem += ', so this cluster writes nothing there: set another backup.path'
        if is_empty:
            problem += ', and restoreFrom with this path to start with its data'
        if has_run and not may_force:
            raise NotHeld(problem)
        # valid neither in a copy of the ConfigMap, nor against a later holder
        token = hashlib.sha256(ascii([self.scope(), lease.get('term')]).encode()).hexdigest()[:DIGEST_LENGTH]
        if annotations_of(view.status).get(TAKE_OVER) != token:
            raise NotHeld('%s. Only if that cluster is gone for good: kubectl --namespace %s annotate configmap '
                          '%s-backup-status %s --overwrite %s=%s'
                          % (problem, kube_api.read('namespace'), self.config['name'], KEPT_BY_FLUX, TAKE_OVER, token))

    def take(self) -> None:
        self.renew({'term': secrets.token_hex(8)})
        time.sleep(SETTLE_SECONDS)
        if not self.is_own(self.read()):
            raise Undecided('another cluster has taken the backup path at the same time')
        self.record(OWN)
        logger.info('took the lease of the backup path')

    def renew(self, lease: dict, hibernates: bool = False) -> None:
        """In the lease format of 09f0b19a, which has no requests, only `hibernates` keeps a copy from a silent lease."""
        self.file.write({'holder': self.uid, 'term': lease.get('term'), 'beat': secrets.token_hex(8),
                         'at': int(time.time()), 'asleep': hibernates, 'hibernates': True,
                         'namespace': kube_api.read('namespace'), 'host': self.config['hosts'][0]})

    def is_requested(self, lease: dict) -> bool:
        return self.file.read(REQUEST) == {'beat': lease['beat']}

    def request_renewal(self, lease: dict) -> bool:
        """Returns whether the request is new."""
        if self.is_requested(lease):
            return False
        self.file.write({'beat': lease['beat']}, REQUEST)
        return True

    def read(self) -> Optional[dict]:
        """A damaged lease counts as missing, so that its holder replaces it."""
        found = self.file.read()
        return found if isinstance(found, dict) and found.get('holder') and found.get('beat') else None

    def view(self) -> View:
        """In this order, so that what another member has recorded is never newer than the lease."""
        status = self.status()
        return View(status, self.seen_in(status), self.read())

    def status(self) -> dict:
        """An empty patch changes nothing, and needs only the permission with which all these pods report results."""
        try:
            status = kube_api.call('PATCH', backup_status.path(self.config['name']), {}, kube_api.MERGE_PATCH)
        except OSError as error:
            if getattr(error, 'code', None) != 404:
                raise
            raise NotHeld('the ConfigMap %s-backup-status is missing, by which this cluster holds its backup path: '
                          'apply the manifests again' % self.config['name']) from None
        self.uid = status['metadata']['uid']
        return status

    def seen_in(self, status: dict) -> dict:
        with contextlib.suppress(KeyError, TypeError, ValueError):
            seen = json.loads(annotations_of(status)[SEEN])
            if seen['scope'] == self.scope():
                return {'beat': seen['beat'], 'silent': seen['silent']}
        return {}

    def record(self, beat: str, silent: bool = False) -> None:
        annotations = {SEEN: json.dumps({'scope': self.scope(), 'beat': beat, 'silent': silent})}
        kube_api.call('PATCH', backup_status.path(self.config['name']), {'metadata': {'annotations': annotations}},
                      kube_api.MERGE_PATCH)

    def scope(self) -> str:
        return '%s %s' % (self.uid, self.location)

    def is_own(self, lease: Optional[dict]) -> bool:
        return lease is not None and lease['holder'] == self.uid

    def beat_of(self, lease: Optional[dict]) -> str:
        return lease['beat'] if lease else NO_LEASE + self.file.newest()


def annotations_of(status: dict) -> dict:
    return status['metadata'].get('annotations') or {}
