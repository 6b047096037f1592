"""The real preStop hook of a member, with its loops (switchover.py) unrolled into one step for each tick."""
from __future__ import annotations

from cdk8s_patterns.engine import scale_down
from cdk8s_patterns.engine.member import peers, switchover
from cdk8s_patterns.postgresql import patroni_api
from cdk8s_patterns.postgresql.member import leader_lock, member, shutdown
from simulation import seams
from simulation.models.postgresql.server import Server
from simulation.statefulset import Pod
from simulation.world import World, current

SWITCHOVER_SECONDS = 20


def install() -> None:
    """The hook's wait for the new primary is in `PreStop`."""
    seams.replace(leader_lock, TIMEOUT_SECONDS=0, checkpoint=lambda *_: None, stop=stop, end_of_wal=lambda *_: server().data.head.position)
    seams.replace(leader_lock, postmaster=lambda _: 1 if server().runs else None)
    seams.replace(leader_lock.pooler_drain, drain=lambda _: None)
    seams.replace(member.password_rotation, load=lambda *_: None)


def server() -> Server:
    return current().cluster.running[current().actor].server.server


def stop(programs: str, data: str, patience: float | None = None) -> None:
    if not server().runs:
        raise OSError('no server is running')
    server().stop(clean=True)


class PreStop:
    def __init__(self, world: World, pod: Pod) -> None:
        self.world, self.pod, self.member = world, pod, member.Member(pod.name, 'bin', 'data', 'run')
        self.declared: int | None = None
        self.is_removed: bool | None = None
        self.awaits_scale_down = False
        self.linger_until = self.await_until = 0.0
        command = pod.variant.statefulset['spec']['template']['spec']['containers'][0]['lifecycle']['preStop']['exec']['command']
        self.hold_until = world.now + int(command[-1])

    def step(self) -> bool:
        """Returns whether the hook has ended."""
        with self.world.acting(self.pod.name):
            try:
                return self.proceed()
            except switchover.ERRORS as error:
                self.world.note('the preStop hook of %s fails: %s' % (self.pod.name, error))
                return not (self.is_removed or self.awaits_scale_down) or self.world.now >= self.hold_until

    def proceed(self) -> bool:
        now = self.world.now
        if self.await_until:
            if now < self.await_until and not shutdown.switchover_complete(patroni_api.call('localhost', 'GET', '/patroni')):
                return False
            self.await_until = 0
            if not self.is_removed:
                return True
        if self.is_removed is not False:
            self.declared = peers.declared_members(self.pod.name)
            self.is_removed = self.is_removed or scale_down.is_scaled_down(self.pod.name, self.declared)
            self.awaits_scale_down = not self.is_removed and bool(peers.unfinished_scale_down(self.pod.name))
            self.is_removed = self.is_removed and now < self.hold_until
            self.linger_until = now + switchover.LINGER_SECONDS
        if self.awaits_scale_down:
            if now < self.hold_until and peers.unfinished_scale_down(self.pod.name):
                return False
            self.awaits_scale_down = False
            self.declared = peers.declared_members(self.pod.name)
            self.linger_until = now + switchover.LINGER_SECONDS
        seen = self.member.observe(self.declared, self.is_removed)
        self.world.count('hook %s' % (seen.step or 'stop'))
        if seen.step == scale_down.SWITCHOVER:
            self.member.switchover(seen, self.is_removed)
            self.await_until = 0 if server().runs else now + SWITCHOVER_SECONDS
            return not (self.is_removed or self.await_until)
        if self.is_removed:
            self.is_removed = seen.step is not None
            return not self.is_removed and self.proceed()
        return seen.step is None or now >= self.linger_until
