"""What a Sentinel monitors, remembers and answers, after sentinel.c of Valkey 9. failover.py has its elections."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

from cdk8s_patterns.valkey import resp
from cdk8s_patterns.valkey.member import files
from simulation.models.valkey.daemon import Daemon
from simulation.models.valkey.failover import Failover, candidates

if TYPE_CHECKING:
    from simulation.models.valkey.member_pod import MemberPod

INFO_SECONDS = 10
# Until it demotes a replica that reports to be a primary: four periods of the hello messages.
DEMOTION_SECONDS = 8


class Instance:
    """A server or another Sentinel, as far as it is known from the last replies."""

    def __init__(self, address: str, now: float, is_primary: bool = False) -> None:
        self.address = address
        self.link: Any = None
        self.replied_at = self.changed_at = now
        self.info_at = float('-inf')
        self.is_primary, self.upstream = is_primary, None
        # a server that reports to be a primary leaves them as they are
        self.priority, self.offset, self.link_down_seconds = 100, 0, 0

    def read_info(self, now: float) -> None:
        server, self.info_at = self.link, now
        if (self.is_primary, self.upstream) != (server.upstream is None, server.upstream):
            self.is_primary, self.upstream, self.changed_at = server.upstream is None, server.upstream, now
        self.link_down_seconds = server.link_down_seconds() if server.upstream else 0
        if server.upstream:
            self.priority, self.offset = int(server.config['replica-priority']), server.offset


class Sentinel(Daemon):
    KIND = 'sentinel'

    def __init__(self, owner: MemberPod, text: str) -> None:
        super().__init__(owner, text)
        lines, now = [line[1:] for line in self.lines if line[0] == 'sentinel'], self.world.now
        self.config = {line[0]: line[-1] for line in lines}
        _, self.group, address, _, self.config['quorum'] = lines[0]
        self.primary = Instance(address, now, is_primary=True)
        self.replicas = {line[2]: Instance(line[2], now) for line in lines if line[0] == 'known-replica'}
        self.peers = {line[2]: Instance(line[2], now) for line in lines if line[0] == 'known-sentinel'}
        self.epoch, self.current_epoch = int(self.config['config-epoch']), int(self.config['current-epoch'])
        # its last vote
        self.vote: tuple[int, Sentinel | None] = int(self.config['leader-epoch']), None
        self.failover: Failover | None = None
        self.attempted_at = self.tilts_until = float('-inf')
        self.down_after = int(self.config['down-after-milliseconds']) / 1000
        self.timeout = int(self.config['failover-timeout']) / 1000
        self.save()

    def save(self) -> None:
        lines = ['monitor %s %s 6379 %s' % (self.group, self.primary.address, self.config['quorum']),
                 'config-epoch %s %d' % (self.group, self.epoch), 'current-epoch %d' % self.current_epoch,
                 'announce-ip "%s"' % self.config['announce-ip'],
                 *('known-replica %s %s 6379' % (self.group, address) for address in self.replicas),
                 *('known-sentinel %s %s 26379' % (self.group, address) for address in self.peers)]
        self.owner.files[files.RUN + 'sentinel.conf'] = ''.join('sentinel %s\n' % line for line in lines)
        self.model.changes += 1

    @property
    def tilts(self) -> bool:
        return self.world.now < self.tilts_until

    def is_down(self, instance: Instance) -> bool:
        now = self.world.now
        is_demoted = instance is self.primary and not instance.is_primary
        return now - instance.replied_at > self.down_after or (is_demoted and now - instance.changed_at > self.down_after + 2 * INFO_SECONDS)

    def misses_primary(self, address: str) -> bool:
        return not self.tilts and self.primary.address == address and self.is_down(self.primary)

    def linked_peers(self) -> list[Sentinel]:
        return [one.link for one in self.peers.values() if one.link and self.hears(one.link)]

    def is_objectively_down(self) -> bool:
        address = self.primary.address
        return self.misses_primary(address) and (
            1 + sum(peer.misses_primary(address) for peer in self.linked_peers()) >= int(self.config['quorum']))

    def ping(self, instance: Instance, kind: str, password: str) -> None:
        if not (instance.link and self.hears(instance.link)):
            instance.link = self.connect(instance.address, kind, 'sentinel', password)
            if instance.link and kind == 'server':
                instance.read_info(self.world.now)
        if instance.link:
            instance.replied_at = self.world.now

    def monitor(self) -> None:
        now, primary = self.world.now, self.primary
        for peer in self.peers.values():
            self.ping(peer, 'sentinel', self.config['sentinel-pass'])
        is_urgent = self.failover is not None or self.is_objectively_down()
        for one in (primary, *self.replicas.values()):
            self.ping(one, 'server', self.config['auth-pass'])
            if one.link and (now - one.info_at >= INFO_SECONDS or one is not primary and (is_urgent or one.link_down_seconds)):
                one.read_info(now)
        if primary.link and primary.info_at == now:
            for replica in primary.link.replicas:
                self.discover(self.replicas, replica.config['replica-announce-ip'])

    def discover(self, known: dict[str, Instance], address: str) -> None:
        if address not in known:
            known[address] = Instance(address, self.world.now)
            self.save()

    def servers(self) -> set[Any]:
        return {one.link for one in (self.primary, *self.replicas.values()) if one.link}

    def hello(self, other: Sentinel) -> None:
        """Receives the announcement of another Sentinel."""
        self.discover(self.peers, other.config['announce-ip'])
        if other.current_epoch > self.current_epoch:
            self.current_epoch = other.current_epoch
            self.save()
        if other.epoch > self.epoch:
            self.switch(other.epoch, other.primary.address)

    def switch(self, epoch: int, address: str) -> None:
        """A new epoch alone isn't saved."""
        self.epoch = epoch
        if address != self.primary.address:
            self.world.note('the Sentinel of %s names %s' % (self.name, self.model.owners[address]))
            now, addresses = self.world.now, [*self.replicas, self.primary.address]
            self.primary = Instance(address, now, is_primary=True)
            self.replicas = {one: Instance(one, now) for one in addresses if one != address}
            self.failover, self.attempted_at = None, float('-inf')
            self.save()

    def act(self) -> None:
        if self.tilts:
            return
        if not self.failover and self.world.now - self.attempted_at >= 2 * self.timeout and self.is_objectively_down():
            self.failover = Failover(self, None)
        if self.failover:
            self.failover.tick()
        elif self.primary.is_primary and not self.is_down(self.primary) and self.world.now - self.primary.info_at < 2 * INFO_SECONDS:
            self.correct_replicas()

    def correct_replicas(self) -> None:
        now = self.world.now
        for one in self.replicas.values():
            seconds = DEMOTION_SECONDS if one.is_primary else self.timeout
            if one.link and one.info_at == now and one.upstream != self.primary.address and now - one.changed_at > seconds:
                self.reconfigure(one, self.primary.address)

    def reconfigure(self, instance: Instance, address: str | None) -> None:
        if instance.link and self.hears(instance.link) and not instance.link.is_loading:
            instance.link.follow(address)
            instance.link.has_clients = False

    def execute(self, command: str, *words: str) -> Any:
        if command == 'INFO':
            return {'sentinel_tilt': '%d' % self.tilts}
        if command == 'CLIENT':
            return 0
        if command != 'SENTINEL':
            return super().execute(command, *words)
        if words[0] in ('SET', 'CONFIG'):
            self.config[words[2]] = words[3]
            for one in {'auth-pass': [self.primary, *self.replicas.values()], 'sentinel-pass': [*self.peers.values()]}.get(words[2], []):
                one.link = None
        elif words[0] == 'FLUSHCONFIG':
            self.save()
        elif words[0] == 'FAILOVER':
            if self.failover or not candidates(self):
                raise resp.Error('INPROG Failover already in progress' if self.failover else 'NOGOODSLAVE No suitable replica')
            self.failover = Failover(self, 'coordinated' if words[2:] == ('COORDINATED',) else 'forced')
        else:
            return self.query(words[0])
        return 'OK'

    def query(self, what: str) -> Any:
        if what == 'CKQUORUM':
            if not self.is_enough(1 + sum(not self.is_down(one) for one in self.peers.values())):
                raise resp.Error('NOQUORUM')
            return 'OK'
        if what == 'PRIMARY':
            return ['flags', 'master,failover_in_progress' if self.failover else 'master']
        known, role = {'REPLICAS': (self.replicas, 'slave'), 'SENTINELS': (self.peers, 'sentinel')}[what]
        return [['ip', one.address, 'slave-priority', str(one.priority),
                 'role-reported', 'master' if one.is_primary else 'slave',
                 'flags', 's_down,' * self.is_down(one) + role + ',disconnected' * (one.link is None)] for one in known.values()]

    def is_enough(self, votes: int) -> bool:
        """Each Sentinel that it has ever seen counts for the majority."""
        return votes >= max((len(self.peers) + 1) // 2 + 1, int(self.config['quorum']))
