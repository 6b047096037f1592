"""The loop of Patroni 4.1 with the Kubernetes store, after `Ha._run_cycle`."""
from __future__ import annotations

import json
from typing import TYPE_CHECKING, Callable

from cdk8s_patterns.engine.member import role_label
from cdk8s_patterns.postgresql.member import post_bootstrap, pre_promote
from simulation.models.postgresql import election, quorum
from simulation.models.postgresql.data_directory import SEGMENT_BYTES, Data, Record
from simulation.models.postgresql.server import Server
from simulation.statefulset import Pod
from simulation.world import API

if TYPE_CHECKING:
    from simulation.models.postgresql import Model


class Patroni:
    def __init__(self, model: Model, pod: Pod) -> None:
        self.model, self.world, self.store, self.pod, self.name = model, model.world, model.store, pod, pod.name
        self.server = Server(model, pod)
        self.config: dict = pod.volume.data.settings if pod.volume.data else {}
        # whether start.py has got as far as starting it
        self.has_started = False
        # while the server doesn't run
        self.state = 'stopped'
        # the holder of the lock in the last loop that could read the store
        self.leader: str | None = None
        # the lock expires by the clock of each member, from when it has seen the last renewal
        self.renewal: tuple[object, float] = (None, 0)
        self.failsafe: tuple[str | None, float] = (None, 0)
        self.store_seen = self.world.now
        # after a failed `pre_promote`
        self.back_off_until = 0.0
        # a long action: its end, and what happens then
        self.action: tuple[float, Callable[[], None]] | None = None
        # whether its own connections are older than a damage
        self.is_connected = False
        self.passwords = model.system_passwords()

    @property
    def data(self) -> Data:
        return self.pod.volume.data

    def position(self) -> int:
        return self.data.head.position if self.server.runs and self.is_connected else 0

    def loop(self) -> None:
        if not self.world.connected(self.name, API):
            self.without_store()
            return
        self.load()
        if self.action:
            self.continue_action(*self.action)
        elif self.data is None:
            self.bootstrap()
        elif self.store.read('config').get('initialize') not in (None, '', self.data.system):
            self.pod.last_exit = 'system ID mismatch'
            self.world.cluster.stop(self.pod, back_off=20)
        elif not self.server.runs:
            self.recover()
        elif not self.is_connected:
            return
        elif self.leader == self.name:
            self.lead()
        elif self.leader is None and election.should_lead(self):
            self.acquire()
        else:
            self.follow()

    def load(self) -> None:
        now, lock = self.world.now, self.store.read('leader')
        self.store_seen, self.config = now, self.store.config() or self.config
        if self.data is not None:
            self.data.settings = self.config
        if lock.get('renewTime') != self.renewal[0]:
            self.renewal = (lock.get('renewTime'), now)
        self.leader = lock.get('leader') if now <= self.renewal[1] + lock.get('ttl', 0) else None
        if self.leader is None and now < self.failsafe[1]:
            self.leader = self.failsafe[0]

    def without_store(self) -> None:
        """A primary continues only while all members confirm that it is the only one."""
        if not self.server.is_primary or self.world.now < self.store_seen + self.config['retry_timeout']:
            return
        others = [name for name in self.store.listed('failsafe') if name != self.name]
        responding = [other for other in election.responding(self, others) if not other.server.is_primary]
        for other in responding:
            other.failsafe = (self.name, self.world.now + self.config['ttl'])
        if len(responding) < len(others):
            self.server.stop(clean=True)
            self.start_server()

    def begin(self, state: str, finish: Callable[[], None]) -> None:
        seconds = self.world.random.choice((0, 0, 0, 6, 18)) if self.world.faults.rate else 0
        self.state, self.action = state, (self.world.now + seconds, finish)

    def continue_action(self, end: float, finish: Callable[[], None]) -> None:
        if self.leader == self.name:
            self.renew()
        if self.world.now >= end:
            self.state, self.action = 'stopped', None
            finish()

    def bootstrap(self) -> None:
        if self.leader == self.name:
            self.release()
        elif self.leader is None and 'initialize' not in self.store.read('config'):
            self.store.write('config', initialize='')
            self.begin('initializing new cluster', self.finish_bootstrap)
        elif self.leader:
            self.begin('creating replica', self.finish_copy)

    def finish_bootstrap(self) -> None:
        self.world.ledger.bootstrapped(self.name)
        self.config = self.config or {key: value for key, value in self.pod.variant.want['config'].items() if key != 'cdk8s_patterns'}
        self.model.records += 1
        first = Record(None, SEGMENT_BYTES + 1, 1, (), 0, ('postgres',), {}, self.model.records)
        self.pod.volume.data = Data('system-%d' % first.number, first, self.config)
        with self.world.acting(self.name):
            post_bootstrap.record(self.name)
        self.store.write('config', initialize=self.data.system, config=json.dumps(self.config))
        self.start_server()
        self.server.is_primary, self.leader = True, self.name
        quorum.require(self, 0, ())
        self.renew()

    def finish_copy(self) -> None:
        source = self.source()
        if source and source.server.runs and not source.data.damage:
            self.world.note('%s has copied %s' % (self.name, source.name))
            head = source.data.head
            self.pod.volume.data = Data(source.data.system, head, self.config, head.position // SEGMENT_BYTES * SEGMENT_BYTES)
            self.start_server()

    def source(self) -> Patroni | None:
        return self.model.patroni(self.leader) if self.leader and self.model.reaches(self.name, self.leader) else None

    def recover(self) -> None:
        """With `primary_start_timeout: 0`. Even the holder of the lock starts as a standby."""
        if self.leader == self.name:
            self.renew()
            if election.can_fail_over(self):
                self.release()
        if not self.rewind():
            self.begin('starting', self.start_server)

    def start_server(self) -> None:
        if self.data.damage == 'unstartable':
            self.state = 'start failed'
            if self.leader == self.name:
                self.release()
            return
        self.server.start(self.connections())
        self.is_connected = not self.data.damage

    def connections(self) -> int:
        return self.config.get('postgresql', {}).get('parameters', {}).get('max_connections', 0)

    def acquire(self) -> None:
        request = self.store.read('failover')
        self.leader, self.model.requested = self.name, self.model.requester if request.get('member') == self.name else None
        self.clear_request()
        self.lead()

    def clear_request(self) -> None:
        if self.store.read('failover'):
            self.store.write('failover', member=None, leader=None)

    def lead(self) -> None:
        self.renew()
        stored, request = self.store.read('config'), self.store.read('failover')
        if not (stored.get('initialize') and stored.get('config')):
            self.store.write('config', initialize=self.data.system, config=json.dumps(self.config))
        if request and request.get('leader') in (None, self.name) and request.get('member') != self.name and election.can_fail_over(self):
            self.server.stop(clean=True)
            self.release()
            return
        self.clear_request()
        if not self.server.is_primary:
            self.promote()
            return
        self.store.write_history(self.data.head.timeline, self.name)
        quorum.maintain(self)

    def promote(self) -> None:
        """After `Ha.enforce_primary_role`, with the real `pre_promote`. Clients can commit before the next loop."""
        quorum.before_promotion(self)
        self.failsafe = (None, 0)
        try:
            with self.world.acting(self.name):
                pre_promote.record(self.name, self.name)
        except (OSError, pre_promote.Refusal) as error:
            self.world.note('pre_promote of %s fails: %s' % (self.name, error))
            self.back_off_until = self.world.now + self.config['ttl']
            self.release()
            return
        self.model.before_promotion(self)
        if self.model.interrupts_promotion:
            self.model.interrupts_promotion = False
            self.world.cluster.stop(self.pod, clean=self.world.chance(0.7), back_off=2 * self.config['ttl'])
        else:
            self.server.promote()

    def renew(self) -> None:
        progress = self.progress() if self.server.is_primary else {}
        self.store.write('leader', leader=self.name, renewTime=self.world.now, ttl=self.config['ttl'], **progress)

    def progress(self) -> dict:
        """After `_failsafe_config` and `_build_retain_slots`. No history lasts as long as the declared `member_slots_ttl`."""
        members = sorted({self.name, *self.model.members()})
        slots = {*self.store.listed('retain_slots'), *(name.replace('-', '_') for name in members)}
        return {'optime': self.position(), 'failsafe': json.dumps(members),
                'retain_slots': json.dumps(sorted(slots)) if self.config['member_slots_ttl'] else None}

    def release(self) -> None:
        self.world.note('%s releases the lock' % self.name)
        self.store.write('leader', leader=None)
        self.leader = None

    def follow(self) -> None:
        if self.server.is_primary:
            self.server.stop(clean=False)
        elif self.server.source is not None or not self.rewind():
            self.server.upstream = self.leader if self.leader in self.world.cluster.pods else None

    def rewind(self) -> bool:
        """Patroni compares only timelines and positions, so it misses a fork with the same number."""
        source = self.source()
        if not (source and source.server.is_primary and not source.data.damage and self.config['postgresql']['use_pg_rewind']):
            return False
        own, other = self.data.head, source.data.head
        if own.timeline == other.timeline or own.position <= dict(other.history).get(own.timeline, 0):
            return False
        self.world.note('%s is rewound' % self.name)
        self.world.count('model rewind')
        self.server.stop(clean=True)
        if (own.fork(other) or own).position < source.data.oldest:
            self.reinitialize()
        else:
            self.data.head = other
        return True

    def reinitialize(self) -> None:
        self.server.stop(clean=False)
        self.pod.volume.data = None
        self.begin('creating replica', self.finish_copy)

    def label(self) -> None:
        if self.world.connected(self.name, API) and self.server.is_primary != (role_label.LABEL in self.pod.labels):
            labels = {key: value for key, value in self.pod.labels.items() if key != role_label.LABEL}
            self.pod.labels = {**labels, role_label.LABEL: role_label.PRIMARY} if self.server.is_primary else labels

    def shut_down(self) -> None:
        self.server.stop(clean=True)
        if self.world.connected(self.name, API):
            self.load()
            if self.leader == self.name:
                self.release()
