"""MySQL with Group Replication. The real sidecars and preStop hooks of all members run beside the real controller.

Left out: XCom's messages and connections, passwords, users, tables, settings, full disks, backups, and start.py, for
which member_pod.py has a stand-in. The programs never force members, so the model knows no such statement.
"""
from __future__ import annotations

import contextlib
import re

from cdk8s_patterns.engine.approval import REQUIRED
from cdk8s_patterns.mysql.controller.engine import Engine
from simulation import model
from simulation.ledger import listed
from simulation.models.mysql import surroundings
from simulation.models.mysql.member_pod import MemberPod
from simulation.models.mysql.replication import Group
from simulation.models.mysql.server import Server
from simulation.process import Process
from simulation.statefulset import Pod, Volume
from simulation.world import World

MARKER = 'orders-founded'
ACCEPT = re.compile(r'accept-loss-of: "([^"]+)"')
REINITIALIZE = re.compile(r'(orders-\d) (?:has transactions|belongs to|is incomplete)[^;]*delete its Persistent')


class Model(model.Model):
    ENGINE = Engine
    TICK_SECONDS = 1.5
    FAULTS = {
        'killed_server': 3, 'killed_sidecar': 1.5, 'frozen_server': 1.5, 'slow_applier': 1.5, 'purged_logs': 1,
        'deleted_marker': 0.5, 'dropped_database': 0.3, 'shutdown': 1.5,
    }
    WEIGHTS = {'system_password': 0}
    FIXED = ('confirmDataDeletion',)

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.groups: list[Group] = []
        self.processes: list[Process] = []
        self.changes, self.changed_at, self.last_version = 0, 0.0, (0, 0, '')
        # the probability of a glitch in each call of a member
        self.jitter = world.random.choice((0, 0, 0.03, 0.15))
        self.is_sluggish = world.chance(0.5)
        # unlike in the ledger, writes on lost volumes stay here until the user gives them up
        self.promised = 0
        self.has_lost_data = False
        # the files in /run/mysqld, by the UID of the pod
        self.run_folders: dict[str, set[str]] = {}
        # by how many seconds the next start of a member is delayed
        self.late: dict[str, float] = {}
        # for scripts: the seconds between SIGTERM and a member's departure, and the members whose servers don't start
        self.slow_to_leave: dict[str, float] = {}
        self.damaged: set[str] = set()

    @classmethod
    def install(cls) -> None:
        surroundings.install()

    def close(self) -> None:
        for process in self.processes:
            process.kill()

    def uuid(self) -> str:
        return '%08x' % self.world.random.getrandbits(32)

    def duration(self, *seconds: float) -> float:
        return self.world.random.choice(seconds if self.is_sluggish else seconds[:2])

    def version(self) -> tuple[int, int, str]:
        """Changes with what the members can observe, except writes."""
        marker = self.world.api.get('configmaps', MARKER)
        return self.changes, len(self.world.cuts), marker['metadata']['resourceVersion'] if marker else ''

    def owner(self, name: str) -> MemberPod | None:
        return self.world.cluster.running[name].server if self.world.cluster.is_reachable(name) else None

    def reach(self, client: str, name: str) -> Server | None:
        owner = self.owner(name) if self.world.connected(client, name) else None
        server = owner.server if owner else None
        return server if server and server.is_alive and not server.is_frozen else None

    def servers(self) -> list[Server]:
        servers = (pod.server.server for pod in self.world.cluster.running.values())
        return [server for server in servers if server and server.is_alive]

    def start(self, pod: Pod) -> None:
        pod.server = MemberPod(self, pod)

    def pre_stop(self, pod: Pod) -> bool:
        return pod.server.terminate()

    def stop(self, pod: Pod, clean: bool) -> None:
        pod.server.end()
        data = pod.volume.data
        if data and pod.node in self.world.cluster.down and not data.is_incomplete:
            # the relay log isn't synced
            ledger, received = self.world.ledger, data.writes
            data.replace(data.log[:data.applied])
            # The fault itself destroys the last copy if the primary's volume was lost before. The write stays `promised`.
            ledger.forgive(received & ledger.endangered & ~ledger.stored(), 'a volume and the power are lost together')

    def ready(self, pod: Pod) -> bool:
        return pod.server.is_ready()

    def primary(self) -> str | None:
        return next((server.name for server in self.servers() if not server.read_only), None)

    def has_data(self, volume: Volume) -> bool:
        return bool(volume.data.log) and not volume.data.is_incomplete

    def writes_on(self, volume: Volume) -> int:
        return volume.data.writes

    def tick(self) -> None:
        world = self.world
        for pod in world.cluster.running.values():
            pod.server.tick()
        for group in self.groups:
            if group.believers:
                group.tick()
        if world.chance(0.5):
            self.write()
        if self.version() != self.last_version:
            self.last_version, self.changed_at = self.version(), world.now
        # a second pass for those that have only yielded, or whose statement has ended
        for _ in range(2):
            due = [process for process in self.processes if process.is_due(world.now)]
            if not due:
                break
            world.random.shuffle(due)
            for process in due:
                if not process.is_done:
                    with world.acting(process.owner.name):
                        process.resume()
            self.processes = [process for process in self.processes if not process.is_done]

    def write(self) -> None:
        """Clients try each member, whatever its label."""
        for server in self.servers():
            if not (server.read_only or server.offline or server.is_frozen):
                write = self.world.ledger.write()
                with contextlib.suppress(OSError):
                    server.commit(write)
                    self.world.ledger.acknowledge(write)
                    self.promised |= write

    def before_bootstrap(self, server: Server) -> None:
        world, data = self.world, server.data
        other = next((group for group in self.groups if group.may_continue()), None)
        if other:
            names = ', '.join(seat.server.name for seat in other.seats)
            world.violate('two groups', '%s starts a group beside that of %s' % (server.name, names))
        if data.is_incomplete or data.log and data.source != data.group_name:
            world.violate('divergence', '%s starts a group with incomplete or foreign data' % server.name)
        if not data.log:
            world.ledger.bootstrapped(server.name)
            self.has_lost_data, self.promised = self.has_lost_data or bool(self.promised), 0
            return
        world.note('%s restarts the group' % server.name)
        world.count('model restart of the group')
        lost = self.promised & ~data.writes
        if lost:
            world.violate('rollback', '%s restarts the group without %s' % (server.name, listed(lost)))

    def before_clone(self, server: Server) -> None:
        cluster, data = self.world.cluster, server.data
        self.world.note('%s begins a clone' % server.name)
        self.world.count('model clone')
        is_allowed = cluster.annotation(REQUIRED) != 'true' or cluster.has_unused_approval()
        if data.writes and not server.seat and not is_allowed:
            self.world.violate('confirmation', 'a clone replaces the data of %s without a confirmation' % server.name)

    def trouble(self) -> str | None:
        servers = {server.name: server for server in self.servers()}
        out = [name for name in self.world.want['members']
               if not (name in servers and (seat := servers[name].seat) and seat.state == 'ONLINE' and seat.runs())]
        if out:
            return 'not ONLINE: ' + ', '.join(out)
        primary = self.primary()
        if primary is None or servers[primary].offline:
            return 'no member accepts writes'
        if self.world.want['databases'][0]['name'] not in servers[primary].data.databases():
            return 'the database is missing'
        labels = {name: pod.labels.get('role') for name, pod in self.world.cluster.pods.items()}
        wrong = [name for name, label in labels.items() if label != ('primary' if name == primary else 'replica')]
        return 'wrong labels: ' + ', '.join(wrong) if wrong else None

    def resolve(self, why: str) -> bool:
        world, cluster = self.world, self.world.cluster
        accept, reinitialize = ACCEPT.search(why), REINITIALIZE.search(why)
        removed = [volume for name, volume in cluster.volumes.items() if name not in world.want['members']]
        intact = [volume for volume in cluster.volumes.values() if volume.data]
        is_careful = world.script or world.is_ordinary()
        if removed and ('scale up again' in why or 'as many members as before' in why and (is_careful or world.chance(0.5))):
            self.manual('scale up')
            world.faults.apply({**world.props, 'members': 5 if {'orders-3', 'orders-4'} & set(cluster.volumes) else 3})
        elif accept:
            self.manual('accept a loss')
            self.accept_loss(accept[1])
        elif reinitialize and (self.has_lost_data or not any(map(self.has_data, intact))):
            self.manual('delete a claim')
            cluster.volumes[reinitialize[1]].deleted = True
            cluster.terminate(cluster.pods[reinitialize[1]])
        elif 'To start empty, delete the ConfigMap' in why:
            self.manual('start empty')
            world.api.delete('configmaps', MARKER)
        else:
            return False
        return True

    def accept_loss(self, members: str) -> None:
        world = self.world
        kept = 0
        for name, volume in world.cluster.volumes.items():
            kept |= volume.data.writes if volume.data and name in world.want['members'] else 0
        self.has_lost_data, self.promised = True, self.promised & kept
        world.ledger.forgive(~kept, 'the user accepts a loss')
        world.api.patch('configmaps', MARKER, {'data': {'accept-loss-of': members}})

    def manual(self, command: str) -> None:
        self.world.note('MANUAL ' + command)
        self.world.count('manual ' + command)

    def victim(self) -> MemberPod | None:
        pod = self.world.faults.victim()
        return pod.server if pod and pod.server and pod.server.server else None

    def fault_killed_server(self) -> str | None:
        """A primary may die between the group's decision and its own commit."""
        victim = self.victim()
        if victim is None or victim.server is None:
            return None
        with contextlib.suppress(OSError):
            victim.server.commit(self.world.ledger.write(), dies=True)
        victim.kill_server(self.world.random.choice((0, 0, 10, 40)))
        return victim.name

    def fault_killed_sidecar(self) -> str | None:
        victim = self.victim()
        if victim:
            victim.start_sidecar(self.world.random.choice((0, 10, 40)))
        return victim.name if victim else None

    def fault_frozen_server(self) -> str | None:
        return self.switch_on('is_frozen', 'the server of %s is frozen')

    def fault_slow_applier(self) -> str | None:
        return self.switch_on('is_slow', '%s applies nothing')

    def switch_on(self, flag: str, description: str) -> str | None:
        victim = self.victim()
        if victim is None or getattr(victim.server, flag):
            return None
        server = victim.server

        def switch(value: bool) -> None:
            setattr(server, flag, value)
            self.changes += 1
        switch(True)
        return self.world.faults.lasting(description % victim.name, lambda: switch(False))

    def fault_purged_logs(self) -> str | None:
        for server in self.servers():
            server.data.purged = server.data.applied
        return 'on all running servers'

    def fault_deleted_marker(self) -> str | None:
        self.world.api.delete('configmaps', MARKER)
        return MARKER

    def fault_dropped_database(self) -> str | None:
        for server in self.servers():
            with contextlib.suppress(OSError):
                server.commit('-' + self.world.want['databases'][0]['name'])
                return server.name
        return None

    def fault_shutdown(self) -> str | None:
        """All pods are deleted, and the replacement of one starts late."""
        late = self.victim()
        if late is None:
            return None
        self.world.faults.fault_delete_all_pods()
        self.late[late.name] = self.world.random.choice((3, 4.5, 6, 9, 12, 30))
        return late.name + ' starts late'
