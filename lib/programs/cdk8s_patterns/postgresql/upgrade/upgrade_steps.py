"""The steps of a member in a major upgrade. Each follows from the record and the volume, so the container can be killed at any time.

    phase        the primary                                            each replica
    stopping     waits for the replicas, then stops its server          stops Patroni, so that it streams but isn't promoted
    converting   archives its last WAL, and runs pg_upgrade             stops its server at the primary's last checkpoint
    proving      starts the new server without clients, and analyses    builds the new data directory beside the old one
    upgraded     all adopt the new data directory, and start Patroni; the primary analyses again
    done

Before `upgraded`, no client has written to the new version, and a member can end the attempt with the phase `returned`. Both are conditional
writes of one object, so only one succeeds. In `proving` the primary's old data is spoiled, so a return needs a replica, which Patroni promotes.
"""
import time
from typing import Optional

from ...common import logger
from .. import patroni_state
from ..upgrade_record import CHECKED, OFFLINE, REFUSED, RUNNING, UPGRADED, Record, timeline_of
from . import catalog_bundle
from .upgrade_cluster import Cluster, is_running_primary
from .upgrade_jobs import Jobs
from .upgrade_servers import Servers
from .upgrade_volume import Volume

# How long a member waits for another one: enough for the replacement of a pod.
PATIENCE_SECONDS = 60
# The primary begins only after a check that has just ended. A failed check is repeated.
FRESH_SECONDS = 10
RECHECK_SECONDS = 60
# How long the replicas let the primary start first, so that it keeps its role.
HEAD_START_SECONDS = 20


class Steps:
    def __init__(self, me: str, old: int, new: int, volume: Volume, servers: Servers, jobs: Jobs) -> None:
        self.me, self.old, self.new = me, old, new
        self.volume, self.servers, self.jobs = volume, servers, jobs
        # whether nothing is left to do while Patroni runs
        self.is_finished = False
        # of the current phase: when each wait began, the error of a step that isn't repeated, and whether the proof has ended
        self.phase: tuple = ()
        self.waits: dict[str, float] = {}
        self.failure: Optional[str] = None
        self.is_proven = False

    def observe(self) -> Cluster:
        cluster = Cluster(self.me, self.old, self.new)
        phase = cluster.record['phase'], cluster.record.get('timeline')
        if phase != self.phase:
            self.phase, self.waits, self.failure, self.is_proven = phase, {}, None, False
        return cluster

    def has_waited(self, subject: str, seconds: float = PATIENCE_SECONDS) -> bool:
        return time.monotonic() - self.waits.setdefault(subject, time.monotonic()) > seconds

    def online(self, running: int) -> bool:
        """One step while Patroni runs with the programs of this major version. Returns whether Patroni has to stop."""
        if self.is_finished:
            return False
        cluster = self.observe()
        record = cluster.record
        major = self.volume.major()
        if major not in (None, running):
            # an empty member has copied the primary, or is about to finish that
            return cluster.status(self.me).get('state') not in (None, *patroni_state.COPYING)
        if record['phase'] == 'stopping' and record['primary'] == self.me:
            return self.have_replicas_finished(cluster)
        if record['phase'] in OFFLINE:
            return True
        if major == self.old:
            self.check_and_begin(cluster)
        elif major == self.new:
            self.finish(cluster)
        return False

    def check_and_begin(self, cluster: Cluster) -> None:
        result = self.jobs.result('check')
        if result is None:
            if self.is_healthy(cluster):
                self.jobs.start('check')
        elif result.error:
            cluster.report(REFUSED, 'the check for PostgreSQL %d has failed, and is repeated every minute: %s' % (self.new, result.error))
            if result.age > RECHECK_SECONDS:
                self.jobs.start('check')
        else:
            cluster.report(CHECKED, 'ready for PostgreSQL %d' % self.new)
            if cluster.may_begin():
                self.begin(cluster, result.age)

    def begin(self, cluster: Cluster, age_of_check: float) -> None:
        if age_of_check > FRESH_SECONDS:
            self.jobs.start('check')
            return
        cluster.record = {}
        cluster.write({
            'phase': 'stopping', 'major': self.new, 'primary': self.me, 'replicas': sorted(set(cluster.pods) - {self.me}), 'finished': [],
            'generation': cluster.statefulset['metadata']['generation'], 'timeline': timeline_of(cluster.annotations),
            'old': str(self.volume.system())})

    def finish(self, cluster: Cluster) -> None:
        if not self.is_healthy(cluster):
            return
        self.volume.clean()
        self.is_finished = cluster.record['phase'] != 'upgraded'
        if self.is_finished or not is_running_primary(cluster.status(self.me)):
            return
        result = self.jobs.result('analyze')
        if result is None or (result.error and result.age > RECHECK_SECONDS):
            self.jobs.start('analyze')
        elif result.error:
            cluster.report('UpgradeFailed', 'the upgrade is complete, but ANALYZE has failed, and is repeated every minute: ' + result.error)
        else:
            cluster.report(None)
            cluster.write({'phase': 'done', 'warning': result.warning})

    def is_healthy(self, cluster: Cluster) -> bool:
        status = cluster.status(self.me)
        return bool(status) and patroni_state.is_healthy(patroni_state.parse_member(status))

    def offline(self) -> bool:
        """One step while Patroni doesn't run. Returns whether it may start."""
        cluster = self.observe()
        record = cluster.record
        if record['phase'] not in OFFLINE:
            obstacle = self.settle(cluster)
            cluster.report(*obstacle or (None,))
            return obstacle is None
        cluster.report(RUNNING)
        reason = self.reason_to_return(cluster)
        if reason:
            self.give_up(cluster, reason)
        elif record['primary'] == self.me:
            {'stopping': self.stop_primary, 'converting': self.convert, 'proving': self.prove}[record['phase']](cluster)
        elif self.me in record['replicas']:
            self.follow(cluster)
        return False

    def reason_to_return(self, cluster: Cluster) -> Optional[str]:
        if not can_return(cluster):
            return None
        return self.failure if cluster.is_declared() else 'the change was reverted'

    def is_cancelled(self) -> bool:
        """Whether a long command has become pointless."""
        cluster = Cluster(self.me, self.old, self.new)
        return cluster.record['phase'] not in OFFLINE or self.reason_to_return(cluster) is not None

    def give_up(self, cluster: Cluster, reason: str) -> None:
        cluster.write({'phase': 'returned', 'reason': reason})

    def have_replicas_finished(self, cluster: Cluster) -> bool:
        late = sorted(set(cluster.record['replicas']) - set(cluster.record['finished']))
        if late and self.has_waited('replicas'):
            self.give_up(cluster, '%s hasn\'t stopped within %d s' % (late[0], PATIENCE_SECONDS))
        return not late

    def stop_primary(self, cluster: Cluster) -> None:
        checkpoint = self.servers.stop_old('shut down')
        if checkpoint is None or set(cluster.record['finished']) != set(cluster.record['replicas']):
            self.failure = '%s was interrupted while it stopped' % self.me
        else:
            cluster.write({'phase': 'converting', 'checkpoint': checkpoint, 'finished': []})

    def convert(self, cluster: Cluster) -> None:
        new = self.volume.new_system()
        if new:
            if self.have_replicas_finished(cluster):
                cluster.write({'phase': 'proving', 'new': new, 'digest': catalog_bundle.digest(self.volume), 'finished': []})
        elif self.volume.work.exists() or self.volume.system() != cluster.record['old']:
            self.failure = 'pg_upgrade was interrupted on %s' % self.me
        else:
            try:
                self.servers.archive()
                self.volume.begin()
                self.servers.upgrade()
                catalog_bundle.pack(self.volume)
                self.volume.complete(self.old, cluster.record['old'])
            except OSError as error:
                self.failure = str(error)

    def prove(self, cluster: Cluster) -> None:
        record = cluster.record
        if self.volume.new_system() != record['new']:
            self.give_up(cluster, '%s has lost its volume' % self.me)
        elif not self.is_proven:
            self.volume.spoil()
            try:
                self.servers.prove(record['replicas'])
            except OSError as error:
                # without a replica, only the new data is left, and Patroni reports what is wrong with it
                self.failure = 'the new server has failed: %s' % error
                logger.error(self.failure)
            self.is_proven = True
        elif set(cluster.replicas()) <= set(record['finished']) or (record['finished'] and self.has_waited('replicas')):
            # the new data begins with timeline 1
            cluster.write({'phase': 'upgraded'}, initialize=record['new'], history=None)

    def follow(self, cluster: Cluster) -> None:
        record = cluster.record
        if cluster.is_alive(record['primary']):
            self.waits.pop('primary', None)
        elif self.has_waited('primary'):
            self.failure = '%s hasn\'t responded for %d s' % (record['primary'], PATIENCE_SECONDS)
        if self.volume.system() != record['old']:
            self.leave(cluster)
        elif self.me not in record['finished'] and self.does_part(cluster):
            cluster.write({'finished': [*record['finished'], self.me]})

    def leave(self, cluster: Cluster) -> None:
        record = cluster.record
        if record['phase'] == 'proving':
            cluster.write({'replicas': sorted(set(record['replicas']) - {self.me}), 'finished': sorted(set(record['finished']) - {self.me})})
        else:
            self.failure = '%s has lost its volume' % self.me

    def does_part(self, cluster: Cluster) -> bool:
        """Returns whether this replica has done its part of the phase."""
        record = cluster.record
        if record['phase'] == 'converting':
            return self.stop_replica(record)
        return record['phase'] == 'stopping' or self.volume.new_system() == record['new'] or self.prepare(cluster)

    def stop_replica(self, record: Record) -> bool:
        if self.servers.is_replaying(record['checkpoint']):
            return False
        if self.servers.stop_old('shut down in recovery') != record['checkpoint']:
            self.failure = '%s has stopped before the primary\'s last checkpoint' % self.me
        return self.failure is None

    def prepare(self, cluster: Cluster) -> bool:
        record = cluster.record
        try:
            self.volume.begin()
            self.servers.fetch(cluster.address(record['primary']))
            catalog_bundle.unpack(self.volume, record['digest'])
            self.volume.complete(self.old, record['old'])
        except OSError as error:
            if self.has_waited('bundle') and not record['finished']:
                self.failure = '%s can\'t be upgraded: %s' % (self.me, error)
            return False
        return True

    def settle(self, cluster: Cluster) -> Optional[tuple[str, str]]:
        """Gives the volume the data that the bootstrap marker names. Returns why Patroni can't start yet, or None."""
        volume, record = self.volume, cluster.record
        self.servers.stop_new()
        if volume.new_system() and not cluster.marker:
            return RUNNING, 'the bootstrap marker was deleted during the major upgrade: restore it (docs/how-to/postgresql-upgrade.md)'
        if cluster.marker and volume.new_system() == cluster.marker and volume.system() != cluster.marker:
            self.servers.enter_recovery()
            volume.adopt()
            self.waits['adoption'] = time.monotonic()
        if volume.is_spoiled() or (record['phase'] in UPGRADED and volume.system() == record['old'] != cluster.marker):
            return self.discard(cluster)
        if volume.major() != self.new:
            volume.revert()
        if volume.major() not in (None, self.old, self.new):
            return REFUSED, '%s has data of PostgreSQL %s: set upgradeFrom to it, or delete its claim if it is outdated' % (self.me, volume.major())
        return (RUNNING, '') if self.awaits_primary(cluster) else None

    def awaits_primary(self, cluster: Cluster) -> bool:
        primary = cluster.record.get('primary', self.me)
        if 'adoption' not in self.waits or primary == self.me or self.has_waited('adoption', HEAD_START_SECONDS):
            return False
        return not cluster.status(primary)

    def discard(self, cluster: Cluster) -> Optional[tuple[str, str]]:
        """For the primary of an attempt that has returned late, and for a member that has missed the upgrade."""
        if not cluster.has_other_primary():
            return RUNNING, '%s needs a new copy after the major upgrade, and waits for a primary (docs/how-to/postgresql-upgrade.md)' % self.me
        request = cluster.confirmation()
        if request:
            return RUNNING, request
        logger.warning('deleting the data, which is unusable after the major upgrade: it is copied from the primary')
        self.servers.stop_old('shut down in recovery')
        self.volume.discard()
        return None


def can_return(cluster: Cluster) -> bool:
    return cluster.record['phase'] != 'proving' or bool(cluster.replicas())
