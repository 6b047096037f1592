"""Backups that are one object each, named after their time: for engines without a log archive."""
import datetime
import re
import time
from typing import Callable, Dict, List, Optional

from .. import path_history
from ..path_lease import Lease
from . import backup_listing
from .encryption import Unreadable
from .object_store import Store
from .stored_lease import StoredLease

NAME_FORMAT, NAME_PATTERN = '%Y%m%dT%H%M%SZ', r'\d{8}T\d{6}Z'


class Dumps:
    def __init__(self, store: Store, prefix: str, suffix: str) -> None:
        """The key of a backup is its name between `prefix` and `suffix`."""
        self.store, self.prefix, self.suffix = store, prefix, suffix

    def key_at(self, seconds: float) -> str:
        return self.prefix + time.strftime(NAME_FORMAT, time.gmtime(seconds)) + self.suffix

    def name_of(self, key: str) -> str:
        """Returns the name for `restoreFrom.backup`."""
        return key[len(self.prefix):-len(self.suffix)]

    def times(self) -> Dict[str, float]:
        """Returns the time of each backup by its key."""
        pattern = re.escape(self.prefix) + NAME_PATTERN + re.escape(self.suffix)
        return {key: datetime.datetime.strptime(self.name_of(key) + '+0000', NAME_FORMAT + '%z').timestamp()
                for key in self.store.list(self.prefix) if re.fullmatch(pattern, key)}

    def keys(self) -> List[str]:
        """The newest first."""
        return sorted(self.times(), reverse=True)

    def lease_file(self) -> StoredLease:
        return StoredLease(self.store, self.prefix, self.keys)

    def claim(self, identity: str, config: dict) -> None:
        """For a Job. Each backup is complete in itself, so a user may give the path to a copy."""
        lease = Lease(config, self.lease_file())
        self.store.check_lease = lambda: lease.wait(may_force=True)
        self.store.claim(identity, self.keys)

    def before_bootstrap(self, config: dict) -> path_history.Start:
        return Lease(config, self.lease_file()).before_bootstrap(path_history.decide(config, self.contents()))

    def contents(self) -> path_history.Contents:
        try:
            keys = self.keys()
            error = self.store.key_problem(lambda: keys)
            return path_history.Contents(self.store.name, backups=bool(keys), error=error)
        except OSError as problem:
            return path_history.Contents(self.store.name, error=str(problem))

    def newest(self, until: Optional[str] = None, named: Optional[str] = None) -> str:
        """Returns the key of the last backup, or of the last one up to an ISO 8601 time in UTC, or of the named one."""
        limit = datetime.datetime.fromisoformat(until[:len('2000-01-01T00:00:00')]) if until else datetime.datetime.max
        names = [self.name_of(key) for key in self.keys()]
        if not names:
            raise OSError(self.store.without_backups())
        chosen = [name for name in names if name <= limit.strftime(NAME_FORMAT) and named in (None, name)]
        if not chosen:
            raise OSError('the path %s has no backup%s%s: its backups are from %s to %s' % (
                self.store.prefix, ' ' + named if named else '', ' up to ' + until if until else '',
                names[-1], names[0]))
        return self.prefix + chosen[0] + self.suffix

    def recent(self, seconds: float) -> str:
        """Returns the key of the last backup, which must not be older."""
        key = self.newest()
        age = time.time() - self.times()[key]
        if age > seconds:
            raise OSError('the newest backup %s is %d hours old, more than its schedule allows: check the CronJob of '
                          'the backups' % (key, age // 3600))
        return key

    def restore(self, source: dict, recovers: bool, load: Callable[[str], str]) -> str:
        """Calls `load` with the key that `source` selects: the prop `restoreFrom`, or `backup` if it `recovers`.

        An older backup is an earlier state, so it never replaces a damaged backup without being named.
        """
        key = self.newest(source.get('target'), source.get('backup'))
        try:
            return load(key)
        except Unreadable as error:
            keys = self.keys()
            props = 'another backup.path, restoreFrom.path to this one, and ' if recovers else ''
            advice = [': to restore an earlier state, set %srestoreFrom.backup: \'%s\'' % (props, self.name_of(other))
                      for other in keys if other < key]
            raise OSError(self.store.key_problem(lambda: keys) or ''.join([str(error), *advice[:1]])) from None

    def inventory(self, check: Callable[[str], object]) -> dict:
        """A time restores the last backup before it, so each readable backup has a window up to the next backup.

        `check` raises Unreadable for the key of a damaged backup.
        """
        times, sizes = self.times(), self.store.sizes(self.prefix)
        keys = sorted(times)
        backups: List[dict] = []
        windows: List[dict] = []
        for key, end in zip(keys, [*(times[key] - 1 for key in keys[1:]), *(times[key] for key in keys[-1:])]):
            backup = {'name': self.name_of(key), 'finished': backup_listing.timestamp(times[key]),
                      'bytes': sizes.get(key, 0)}
            try:
                check(key)
                continued = windows.pop() if backups and 'problem' not in backups[-1] else {'from': backup['finished']}
                windows.append({**continued, 'to': backup_listing.timestamp(end)})
            except Unreadable as error:
                backup['problem'] = str(error)
            backups.append(backup)
        problem = self.store.key_problem(self.keys)
        return {'backups': backups, 'windows': windows, 'problems': [problem] if problem else []}
