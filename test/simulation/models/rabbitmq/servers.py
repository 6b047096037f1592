"""The processes and the volumes of the members."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from simulation.models.rabbitmq.raft import Group, Replica
    from simulation.world import World

# start.sh looks for a seed; peer discovery runs; the server waits for Khepri's majority; it serves; after `stop_app`.
SEEKING, JOINING, BOOTING, RUNNING, STOPPED = 'seeking', 'joining', 'booting', 'running', 'stopped'


class Data:
    """The files `seed` and `left`, and the folder of the server."""

    def __init__(self) -> None:
        self.seed: str | None = None
        self.left = False
        self.khepri: Group | None = None
        self.replicas: dict[Group, Replica] = {}

    def reset(self) -> None:
        self.khepri, self.replicas = None, {}


class Server:
    def __init__(self, pod: Any, now: float, members: int) -> None:
        self.pod, self.name, self.data = pod, pod.name, pod.volume.data
        self.phase, self.since = SEEKING, now
        # by `rabbitmq-upgrade drain`, which closes the listeners
        self.suspended = False
        # the mounted file, which the kubelet updates late
        self.members, self.mounted_at = members, now
        self.next_maintenance = now
        self.hook: Any = None
        # by rejoin.sh, and its file `force-join`
        self.is_held = self.is_forced = False
        # the file `may-bootstrap` of permit.sh
        self.is_permitted = False

    @property
    def metadata(self) -> Any:
        """The last entry of the local copy of Khepri, which serves all reads."""
        return self.data.replicas[self.data.khepri].entry

    @property
    def listens(self) -> bool:
        return self.phase == RUNNING and not self.suspended


class Nodes:
    """The servers in some phases, and which of them reach each other."""

    def __init__(self, world: World, phases: tuple[str, ...], slow_until: dict[str, float]) -> None:
        self.world, self.random, self.phases, self.slow_until = world, world.random, phases, slow_until
        self.servers: dict[str, Server] = {}
        self.peers: dict[str, set[str]] = {}

    def refresh(self, servers: dict[str, Server]) -> None:
        self.servers = {name: server for name, server in sorted(servers.items()) if server.phase in self.phases}
        connected = self.world.connected
        self.peers = {name: {other for other in self.servers if other == name or connected(name, other)}
                      for name in self.servers}

    def lags(self, name: str) -> bool:
        return self.slow_until.get(name, 0) > self.world.now
