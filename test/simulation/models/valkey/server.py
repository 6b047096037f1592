"""A Valkey server: asynchronous replication, the append-only file, and the fence (`min-replicas-to-write`)."""
from __future__ import annotations

import dataclasses
from typing import TYPE_CHECKING, Any

from cdk8s_patterns.valkey.member import files
from simulation.models.valkey.daemon import Daemon

if TYPE_CHECKING:
    from simulation.models.valkey.member_pod import MemberPod

# `repl-timeout`. Until then, both ends report a silent link as up.
TIMEOUT_SECONDS = 60
# How often a replica receives nothing in a tick. It is never more than one tick behind.
LAG = 0.3


@dataclasses.dataclass(eq=False)
class Data:
    files: dict[str, str] = dataclasses.field(default_factory=dict)
    # the ledger's writes in the append-only file, and those that survive a power failure
    written: int = 0
    synced: int = 0
    # the server ends while it loads the file
    is_damaged: bool = False


class Server(Daemon):
    KIND = 'server'

    def __init__(self, owner: MemberPod, text: str) -> None:
        """It keeps neither its replication ID nor its offset across a restart."""
        super().__init__(owner, text)
        self.config = {line[0]: ' '.join(line[1:]) for line in self.lines}
        self.data: Data = owner.pod.volume.data
        self.is_persistent = self.config['appendonly'] == 'yes'
        self.writes = self.data.written
        self.history, self.offset = self.model.new_id(), 0
        # the previous replication ID, and where it ended
        self.fork = ('', 0)
        self.loaded_at = self.world.now + self.model.duration(0, 0, 2, 8)
        self.upstream = self.config.get('replicaof', '').partition(' ')[0] or None
        # of a replica: its link, the end of a full sync, and since when the link is down, if it has ever been up
        self.source: Server | None = None
        self.synced_at: float | None = None
        self.down_since: float | None = None
        self.heard_at, self.lags = 0.0, False
        # after a full sync, the file has the previous data until then
        self.rewritten_at: float | None = None
        # the last acknowledgement of each replica
        self.replicas: dict[Server, float] = {}
        self.has_clients = False
        # what it has accepted since it became the primary, and isn't promised yet
        self.accepted: list[int] = []
        self.last_write = 0
        if self.is_persistent:
            if self.upstream is None and files.MANIFEST not in self.data.files:
                self.model.promises.bootstrapped(self)
            self.data.files[files.MANIFEST] = ''
        elif self.upstream is None:
            self.model.promises.started_empty(self)

    @property
    def is_loading(self) -> bool:
        return self.world.now < self.loaded_at

    @property
    def is_linked(self) -> bool:
        return self.source is not None and self.synced_at is None

    def exit(self, clean: bool) -> None:
        if clean:
            for replica in self.replicas:
                if self.hears(replica):
                    replica.receive(self)
            self.data.synced = self.data.written
        super().exit(clean)

    def is_closed(self, other: Server) -> bool:
        """Whether the end of a connection has reached this server."""
        cluster = self.world.cluster
        return not other.is_alive and other.owner.pod.node not in cluster.down and self.world.connected(self.name, other.name)

    def tick(self) -> None:
        if self.is_frozen or self.is_loading:
            return
        now = self.world.now
        self.data.synced = self.data.written
        self.replicas = {one: at for one, at in self.replicas.items()
                         if now - at < TIMEOUT_SECONDS and not self.is_closed(one) and (one.source is self or not self.hears(one))}
        if self.upstream:
            self.replicate(self.upstream)
        else:
            self.offset += 1  # the hello messages of the Sentinels
        if self.rewritten_at is not None and now >= self.rewritten_at:
            self.rewritten_at = None
            self.data.written = self.data.synced = self.writes
            self.model.changes += 1

    def replicate(self, address: str) -> None:
        source, now = self.source, self.world.now
        if source and (self.is_closed(source) or now - self.heard_at >= TIMEOUT_SECONDS
                       or self.hears(source) and self not in source.replicas):
            self.unlink()
        if self.source is None:
            self.request_sync(self.connect(address, 'server', self.config['primaryuser'], self.config['primaryauth']))
        source = self.source
        if source is None or not self.hears(source):
            return
        source.replicas[self] = self.heard_at = now
        if self.synced_at is None:
            self.lags = not self.lags and source.offset != self.offset and self.world.chance(LAG)
            if not self.lags:
                self.receive(source)
        elif now >= self.synced_at:
            self.model.promises.before_full_sync(self, source)
            self.synced_at, self.fork, self.replicas = None, ('', 0), {}
            self.rewritten_at = now + (self.model.rewrite_seconds or self.model.duration(0, 1, 3, 10)) if self.is_persistent else None
            self.receive(source)
            self.model.changes += 1

    def request_sync(self, source: Server | None) -> None:
        if source is None or source.is_loading or (source.upstream and not source.is_linked):
            return
        is_partial = self.history == source.history or (self.history == source.fork[0] and self.offset <= source.fork[1])
        self.source, self.synced_at = source, None if is_partial else self.world.now + self.model.duration(0, 1, 3, 10)
        self.model.changes += 1
        if is_partial:
            self.receive(source)

    def receive(self, source: Server) -> None:
        if self.source is source and self.synced_at is None:
            self.history, self.offset = source.history, source.offset
            self.store(source.writes)
            self.model.promises.replicated |= source.writes

    def store(self, writes: int) -> None:
        self.writes = writes
        if self.is_persistent and self.rewritten_at is None:
            self.data.written = writes

    def unlink(self) -> None:
        if self.is_linked:
            self.down_since = self.world.now
        self.source = self.synced_at = None
        self.model.changes += 1

    def follow(self, address: str | None) -> None:
        """REPLICAOF. Its own replicas have to connect again."""
        if address == self.upstream:
            return
        self.world.note('%s becomes %s' % (self.name, 'a replica of ' + self.model.owners[address] if address else 'a primary'))
        if address is None:
            self.model.promises.promoted(self)
            self.fork, self.history = (self.history, self.offset), self.model.new_id()
        self.unlink()
        self.down_since = self.down_since if address and self.upstream else None
        self.upstream, self.replicas, self.accepted = address, {}, []

    def good_replicas(self) -> int:
        lag = int(self.config['min-replicas-max-lag'])
        return sum(one.synced_at is None and self.world.now - at <= lag for one, at in self.replicas.items())

    def is_writable(self) -> bool:
        needed = int(self.config['min-replicas-to-write'])
        is_blocked = self.upstream or self.is_frozen or self.is_loading
        return not is_blocked and (not needed or self.good_replicas() >= needed)

    def write(self, write: int) -> None:
        self.offset += 1
        self.store(self.writes | write)
        self.accepted.append(write)
        self.last_write = write

    def link_down_seconds(self) -> int:
        return 0 if self.is_linked else -1 if self.down_since is None else int(self.world.now - self.down_since)

    def execute(self, command: str, *words: str) -> Any:
        if command == 'INFO':
            return {name: str(value) for name, value in self.info().items()}
        if command == 'CONFIG':
            self.config[words[1]] = words[2]
            self.listens = self.config.get('bind') != '127.0.0.1'
        elif command == 'REPLICAOF':
            self.follow(None if words == ('NO', 'ONE') else words[0])
        elif command == 'CLIENT':
            self.has_clients = self.has_clients and words[2] == 'default'
        else:
            super().execute(command, *words)
        return 'OK'

    def info(self) -> dict[str, object]:
        fields: dict[str, object] = {
            'loading': int(self.is_loading), 'aof_rewrite_in_progress': int(self.rewritten_at is not None),
            'aof_enabled': int(self.is_persistent), 'aof_rewrite_scheduled': 0, 'aof_last_bgrewrite_status': 'ok', 'aof_last_write_status': 'ok',
            'role': 'slave' if self.upstream else 'master', 'master_replid': self.history, 'master_repl_offset': self.offset}
        if self.writes:
            fields['db0'] = 'keys=1'
        if self.upstream:
            fields.update(master_host=self.upstream, master_link_status='up' if self.is_linked else 'down',
                          slave_repl_offset=self.offset, slave_priority=self.config['replica-priority'])
        if self.upstream and not self.is_linked:
            fields['master_link_down_since_seconds'] = self.link_down_seconds()
        if self.config['min-replicas-to-write'] != '0':
            fields['min_slaves_good_slaves'] = self.good_replicas()
        for number, (one, at) in enumerate(self.replicas.items()):
            fields['slave%d' % number] = 'ip=%s,port=6379,state=%s,offset=%d,lag=%d' % (
                one.config['replica-announce-ip'], 'online' if one.synced_at is None else 'wait_bgsave', one.offset, self.world.now - at)
        return fields
