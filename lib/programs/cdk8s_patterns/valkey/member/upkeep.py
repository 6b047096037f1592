"""Starts the server and Sentinel by the start rule, records the position, and sets the priority of a replica."""
import secrets
import time
from typing import Callable, Optional

from ...common import logger
from ...common.log_once import LogOnce
from ..member_status import PRIMARY, REPLICA, Position, Status, View, newest_view
from . import files, membership, server, start_rule
from .desired import UNREAD
from .local import Local
from .process import SERVER_PORT
from .record import UNKNOWN
from .settings import Settings

PERIOD_SECONDS, STARTING_SECONDS, RESTORE_RETRY_SECONDS = 1, 0.2, 5
# How long a comparison of the volume with the backups remains valid.
CHECKED_SECONDS = 60
PROMOTABLE = 100
# Sentinel promotes no replica whose link has been down for this many times `down-after-milliseconds`.
MAX_DOWN_FACTOR = 10
# The messages of the Sentinels advance the offset of a replica every two seconds.
SILENT_SECONDS = 6
# During a switchover, Sentinel names the old primary for a moment after it has become a replica.
SWITCHOVER_SECONDS = 15
# Writes that arrive this long after the primary's agent has fallen silent aren't the last ones before a crash.
DETACHED_SECONDS = 3


class Upkeep:
    def __init__(self, local: Local) -> None:
        self.local, self.desired, self.record, self.server = local, local.desired, local.record, local.server
        self.settings = Settings(local)
        status = local.status()
        # the last epoch that the server's role agrees with, and whether it has been in sync in this epoch
        self.epoch, self.was_in_sync = (status['position'] or status['view'])['epoch'], status['promotable']
        self.offset: Optional[str] = None
        # the members that have reported newer data while the server waits
        self.newer: list[str] = []
        self.since: dict[str, float] = {}
        self.restore_at, self.restore_error, self.checked_until = 0.0, '', 0.0
        self.log = LogOnce()

    def step(self) -> float:
        try:
            why = self.reconcile()
        except OSError as error:
            why = 'can\'t be configured: %s' % error
        self.local.report['why'] = why
        self.log(why and '%s %s' % (self.local.name, why))
        status = self.local.status()
        is_starting = self.lasts('starting', not (status['state'] == PRIMARY or status['promotable']))
        return STARTING_SECONDS if is_starting is not None and is_starting < SWITCHOVER_SECONDS else PERIOD_SECONDS

    def lasts(self, condition: str, holds: bool) -> Optional[float]:
        """Returns for how many seconds a condition has held, or None."""
        if not holds:
            self.since.pop(condition, None)
            return None
        return time.monotonic() - self.since.setdefault(condition, time.monotonic())

    def reconcile(self) -> Optional[str]:
        """Returns what the member waits for."""
        local, desired = self.local, self.desired
        if not (desired.system and desired.declared and local.name in desired.addresses):
            return 'can\'t start: %s' % desired.missing
        self.settings.rotate(*desired.system)
        state, view = local.sentinel.state(), local.status()['view']
        voted = max(self.record.content['voted'], view['epoch'], state.voted if state else 0)
        self.record.update(view=view, voted=voted)
        if local.name not in desired.names():
            self.record.update(counted=False)
        if files.exists(files.FORCE):
            self.force()
        self.keep_sentinel()
        status, info = local.observe()
        waited = self.lasts('waiting', self.server.is_waiting())
        if waited is not None:
            return self.start(waited)
        if state and state.epoch > view['epoch'] and not desired.name_of(state.primary) and status['state'] == PRIMARY:
            # the Service of its successor is new to this member, and Sentinel ignores the priority of a primary
            self.server.call('REPLICAOF', state.primary, SERVER_PORT)
        if self.is_stranded(status):
            self.server.restart('it was promoted, but reaches no majority, which may continue without it')
            return None
        is_serving = status['state'] in (PRIMARY, REPLICA)
        why = self.keep_role(status, info) if is_serving else None
        self.settings.apply(is_serving)
        if is_serving:
            local.starts = 0
            self.keep_volume(status, info)
        return why

    def keep_volume(self, me: Status, info: dict[str, str]) -> None:
        """Records data also if its link has ended, or the agent of its primary has never responded."""
        if self.record.unstored and server.is_stored(info):
            self.record.store(*self.record.unstored)
        if me['may_have_keys'] and not self.record.position(is_serving=True):
            position: Position = {**UNKNOWN, 'history': info['master_replid'], 'offset': int(info['master_repl_offset'])}
            self.record.unstored = position, self.record.content['current_at']
        if me['rewrite_fails'] and (me['free_bytes'] or 0) > me['used_bytes']:
            self.server.retry_rewrite(info)

    def keep_sentinel(self) -> None:
        sentinel = self.local.sentinel
        if sentinel.is_waiting():
            self.local.report['sentinel'] = False
            view, password = self.adopt(self.local.group()), self.settings.logins['used']['sentinel']
            if view['primary'] in self.desired.addresses:
                lines = sentinel.lines(view, self.record.content['voted'], password)
                sentinel.start(lines, self.settings.sentinel_users(), self.local.tls)
                # setting a password closes Sentinel's connections
                sentinel.applied.update({'auth-pass': password, 'sentinel-pass': password})
            return
        is_up = bool(sentinel.info('sentinel'))
        reason = is_up and sentinel.outdated(self.record.content['view'])
        self.local.report['sentinel'] = is_up and not reason
        if reason:
            sentinel.restart(reason)

    def adopt(self, group: start_rule.Group) -> View:
        view = newest_view(group.responding)
        self.record.update(view=view, voted=max(self.record.content['voted'], view['epoch']))
        return view

    def begin_epoch(self, **changes: object) -> None:
        """Outranks the views on the claims of removed members, which may be of an earlier cluster with this name."""
        epoch = max(self.record.content['voted'] + 1, int(time.time()))
        self.record.update(view=View(epoch=epoch, primary=self.local.name), voted=epoch, **changes)

    def start(self, waited: float) -> Optional[str]:
        local = self.local
        local.has_files = files.exists(files.MANIFEST)
        if not local.has_files:
            self.record.update(position=None)
        needs_claims = local.persistent and not self.record.content['members'] and self.desired.existing is None
        if needs_claims or self.desired.missing == UNREAD:
            return 'can\'t start: %s' % self.desired.missing
        if self.desired.displaces and not local.has_files:
            return self.desired.displaces
        group = local.group()
        view = self.adopt(group)
        self.newer = [name for name in group.silent if name in self.newer] + group.newer
        step, argument = start_rule.decide_start(group, waited, self.newer)
        if step == start_rule.WAIT:
            return argument
        if argument not in self.desired.addresses:
            return start_rule.needs(group, [argument])
        if step == start_rule.BOOTSTRAP and not self.restore():
            return 'can\'t bootstrap: %s' % self.restore_error
        objection = step == start_rule.RESUME and self.compare_with_backups()
        if objection:
            return objection
        if step == start_rule.BOOTSTRAP or (step == start_rule.RESUME and view['epoch'] == 0):
            self.begin_epoch(members=1, position=UNKNOWN if local.persistent else None)
        self.launch(group, argument if step == start_rule.FOLLOW else None)
        return None

    def launch(self, group: start_rule.Group, primary: Optional[str]) -> None:
        logger.info('starting as %s' % ('a replica of ' + primary if primary else 'the primary'))
        self.epoch, self.was_in_sync, self.newer = self.record.content['view']['epoch'], False, []
        self.since.pop('starting', None)
        self.record.unstored, self.local.has_files = None, True
        self.local.starts += 1
        lines = self.server.lines(primary, self.settings.of_server(), [one['rejected'] for one in group.responding])
        self.server.start(lines, self.settings.server_users(), self.local.tls)

    def restore(self) -> bool:
        if files.exists(files.BACKUP_CONFIG):
            from ..backup import restore  # shipped only with `backup` or `restoreFrom`
            if not self.ask_store(lambda: restore.before_bootstrap(files.DATA, self.origin())):
                return False
            self.record.update(source=restore.source())
        self.record.update(current_at=int(time.time()))
        return True

    def compare_with_backups(self) -> Optional[str]:
        """Returns why it must not become the primary yet. A check can be slow, so the next step decides."""
        if time.monotonic() < self.checked_until or not files.exists(files.BACKUP_CONFIG):
            return None
        from ..backup import restore
        if not self.ask_store(lambda: restore.check_volume(self.record.content['current_at'])):
            return 'can\'t become the primary: %s' % self.restore_error
        self.checked_until = time.monotonic() + CHECKED_SECONDS
        return 'has compared its volume with the backups'

    def ask_store(self, call: Callable[[], None]) -> bool:
        """Calls a function of restore.py, and returns whether it has succeeded."""
        if time.monotonic() < self.restore_at:
            return False
        self.local.report['why'] = 'reads its backups' + (self.restore_error and ' again: ' + self.restore_error)
        try:
            call()
            self.restore_error = ''
            return True
        except OSError as error:
            self.restore_at, self.restore_error = time.monotonic() + RESTORE_RETRY_SECONDS, str(error)
            return False

    def origin(self) -> str:
        origin = self.record.content['origin'] or secrets.token_hex(16)
        self.record.update(origin=origin)
        return origin

    def force(self) -> None:
        """Follows the user's decision to continue without the missing members, unless a primary has appeared."""
        group = self.local.group()
        self.adopt(group)
        primaries = [one['name'] for one in group.responding if one['state'] == PRIMARY]
        if primaries == [self.local.name] and self.desired.declared < group.me['members']:
            self.begin_epoch(members=self.desired.declared)
        elif primaries:
            logger.warning('%s is ignored, because there is a primary' % files.FORCE)
        elif not self.server.is_waiting():
            return self.server.restart('it is forced to be the primary')
        elif group.me['position'] or self.restore():
            self.begin_epoch(members=1, position=group.me['position'] or (UNKNOWN if self.local.persistent else None))
            self.launch(group, None)
        else:
            return None
        return files.remove(files.FORCE)

    def keep_role(self, me: Status, info: dict[str, str]) -> Optional[str]:
        view, why = me['view'], None
        is_named, follows = view['primary'] == me['name'], me['upstream'] == view['primary']
        if is_named and me['state'] == PRIMARY:
            self.epoch, self.was_in_sync = view['epoch'], False
            self.lead(me, info)
            why = self.resize(me, info) or self.server.silence(info)
        elif follows and me['linked']:
            self.follow(me, info)
        elif view['epoch'] > self.epoch and not is_named and view['primary'] in self.desired.addresses:
            # Sentinel would demote an old primary only after 10 s, and might promote it meanwhile
            self.server.set('replica-priority', 0)
            self.server.call('REPLICAOF', self.desired.addresses[view['primary']], SERVER_PORT)
            self.epoch, self.was_in_sync = view['epoch'], False
        if (self.lasts('promoted', not is_named and me['state'] == PRIMARY) or 0) >= PERIOD_SECONDS:
            # the Sentinel that has promoted it may have failed before its announcement (member.py)
            self.adopt(self.local.group())
        if (self.lasts('demoted', is_named and me['state'] == REPLICA) or 0) > SWITCHOVER_SECONDS:
            self.resolve_demotion()
        down_ms = int(info.get('master_link_down_since_seconds', 0)) * 1000
        is_expired = down_ms >= (MAX_DOWN_FACTOR - 1) * self.desired.config['failoverAfterMs']
        previous, self.offset = self.offset, info.get('slave_repl_offset')
        is_silent = (self.lasts('silent', previous == self.offset) or 0) > SILENT_SECONDS
        if self.was_in_sync and is_silent and start_rule.has_missed_writes(self.local.group()):
            self.was_in_sync = False
        promotable = self.was_in_sync and not is_expired
        if me['state'] == REPLICA and not me['linked'] and not promotable:
            group = self.local.group()
            away = self.lasts('away', not group.present(newest_view(group.responding)['primary']))
            step, why = start_rule.decide_promotion(group, away or 0)
            why = (step == start_rule.VOLUNTEER and self.compare_with_backups()) or why
            promotable = step == start_rule.VOLUNTEER and not why
            if promotable and is_expired and not self.record.unstored:
                self.server.restart('it has the newest data, but Sentinel ignores it after so long without a primary')
                return None
        elif me['linked'] or me['state'] == PRIMARY:
            self.lasts('away', False)
        is_stopping = files.exists(files.STOPPING) and not self.local.awaits_scale_down
        self.server.set('replica-priority', PROMOTABLE if promotable and not is_stopping else 0)
        return why or None

    def resolve_demotion(self) -> None:
        """The start rule decides, but a cache that would start empty keeps its keys."""
        step, _ = start_rule.decide_start(self.local.group(), SWITCHOVER_SECONDS)
        if step == start_rule.BOOTSTRAP and not self.local.persistent:
            self.server.call('REPLICAOF', 'NO', 'ONE')
        else:
            self.server.restart('it is a replica, but Sentinel takes it for the primary')

    def is_unconfirmed(self, me: Status) -> bool:
        """Whether it is a primary that has had no replica in its epoch, and so has accepted no write.

        The others may not know of its promotion, and continue with the old primary. Its position mustn't outrank theirs.
        """
        is_new = me['position'] is not None and 0 < me['position']['epoch'] < me['view']['epoch']
        return is_new and me['state'] == PRIMARY and not me['replicas'] and self.server.confirmations(me['members']) > 0

    def is_stranded(self, me: Status) -> bool:
        """Whether it is unconfirmed and cut off. On its return, Sentinel would make the others copy its old data."""
        if (self.lasts('unconfirmed', self.is_unconfirmed(me)) or 0) < SILENT_SECONDS or self.record.unstored:
            return False
        group = self.local.group()
        return not group.is_majority(len(group.responding))

    def lead(self, me: Status, info: dict[str, str]) -> None:
        if self.local.persistent and not self.is_unconfirmed(me):
            position = Position(epoch=me['view']['epoch'], beat=(me['position'] or UNKNOWN)['beat'] + 1,
                                history=info['master_replid'], offset=int(info['master_repl_offset']), detached=False)
            # a later rewrite leaves the files complete
            was_stored = (self.record.content['position'] or UNKNOWN)['history'] == position['history']
            self.origin()
            self.record.advance(position, was_stored or server.is_stored(info))

    def resize(self, me: Status, info: dict[str, str]) -> Optional[str]:
        """Records a new number of members on the primary, or returns what that waits for."""
        declared, names = self.desired.declared, self.desired.names()
        reached = membership.reached(me, declared) if me['replicas'] else 0
        self.record.update(members=max(me['members'], reached), counted=me['name'] in names)
        if declared >= me['members'] or me['name'] not in names:
            return None
        group, current = self.local.group(), server.current_replicas(info)
        if not membership.has_old_majority(group, len(current)):
            return start_rule.needs(group, sorted(group.peers.keys() - set(map(self.desired.name_of, current))))
        if not membership.has_new_majority(group, names):
            return None
        if declared == 1:
            self.begin_epoch(members=1)
        else:  # a new epoch could outrank an election that the other members hold before they learn of it
            self.record.update(members=declared)
        return None

    def follow(self, me: Status, info: dict[str, str]) -> None:
        primary = self.local.fetch(me['view']['primary'])
        self.copy_position(me, info, primary)
        self.server.set('replica-serve-stale-data', 'yes')
        self.epoch = max(self.epoch, me['view']['epoch'])
        self.was_in_sync = self.record.content['counted'] or not self.local.persistent
        # Sentinel saves a new epoch of the same primary only with its next vote, when it would look like a failover
        if primary and primary['view']['primary'] == primary['name'] and primary['view']['epoch'] > me['view']['epoch']:
            self.epoch = primary['view']['epoch']
            self.local.sentinel.save()

    def copy_position(self, me: Status, info: dict[str, str], primary: Optional[Status]) -> None:
        declared = self.desired.declared
        away = self.lasts('detached', primary is None) or 0
        is_detached = away >= DETACHED_SECONDS and self.offset != info['slave_repl_offset']
        if not is_detached and (primary is None or primary['state'] != PRIMARY):
            return
        position = (primary or me)['position']
        if position and position['history'] == info['master_replid']:
            self.record.advance({**position, 'offset': int(info['slave_repl_offset']), 'detached': is_detached}, server.is_stored(info))
        if primary:
            self.record.update(origin=primary['origin'], source=primary['source'])
        # a removed member keeps the old quorum
        if primary and me['name'] in self.desired.names():
            self.record.update(members=max(primary['members'], min(declared, 2)),
                               counted=membership.is_counted(me, primary, declared))
