"""The processes in the pod of a member: the real sidecar and preStop hook, and a stand-in for start.py."""
from __future__ import annotations

import json
import os
import sys
from typing import TYPE_CHECKING, Callable

from cdk8s_patterns.engine.member import switchover
from cdk8s_patterns.mysql.member import actor, shutdown
from cdk8s_patterns.mysql.member.member import Member
from cdk8s_patterns.mysql.member.role_publisher import REFRESH_SECONDS
from simulation.api_server import NAMESPACE
from simulation.models.mysql.server import Data, Server
from simulation.process import Process
from simulation.statefulset import Pod

if TYPE_CHECKING:
    from simulation.models.mysql import Model

# The readiness probe's period times its threshold (engine.ts).
NOT_READY_SECONDS = 30
# A loop that would see the same as the previous one is skipped for this long, to save time.
IDLE_SECONDS = 15


class MemberPod:
    def __init__(self, model: Model, pod: Pod) -> None:
        self.model, self.world, self.pod, self.name = model, model.world, pod, pod.name
        self.server: Server | None = None
        self.actor: actor.Actor | None = None
        self.hook: Process | None = None
        self.sidecar: list[Process] = []
        self.files = model.run_folders.setdefault(pod.uid, set())
        self.ready_at: float | None = None
        # members.json, and when the kubelet updates it
        self.members = self.world.variant.files['members.json']
        self.updated_at: float | None = None
        self.main = self.spawn(self.run_server, model.late.pop(self.name, 0))
        self.start_sidecar(0)

    def spawn(self, program: Callable[[], object], seconds: float = 0) -> Process:
        process = Process(self, program, self.world.now + seconds)
        self.model.processes.append(process)
        return process

    def start_sidecar(self, seconds: float) -> None:
        for process in self.sidecar:
            process.kill()
        self.actor, self.sidecar = None, [self.spawn(self.run_sidecar, seconds)]

    def kill_server(self, seconds: float) -> None:
        """The container ends with its server, and the kubelet restarts it."""
        for process in filter(None, (self.main, self.hook)):
            process.kill()
        if self.server:
            self.server.exit()
        self.server, self.ready_at = None, None
        if not self.pod.leaving:
            self.main = self.spawn(self.run_server, seconds)

    def end(self) -> None:
        self.kill_server(0)
        for process in (self.main, *self.sidecar):
            process.kill()

    def declared(self) -> dict[str, str]:
        return json.loads(self.members)

    def tick(self) -> None:
        if self.server and self.server.is_alive and (self.server.operation or self.server.clone):
            self.server.tick()
        current = self.world.variant.files['members.json']
        if self.members != current and self.world.connected(self.name, 'api'):
            self.updated_at = self.updated_at or self.world.now + self.world.random.choice((0, 10, 60))
            if self.world.now >= self.updated_at:
                self.members, self.updated_at = current, None
                self.model.changes += 1

    def is_ready(self) -> bool:
        if self.server and self.actor and self.actor.readiness()[0]:
            self.ready_at = self.world.now
        return self.ready_at is not None and self.world.now - self.ready_at < NOT_READY_SECONDS

    def terminate(self) -> bool:
        """Runs the preStop hook, and then sends SIGTERM. Returns whether process 1 has exited."""
        self.hook = self.hook or self.spawn(self.run_hook)
        if self.hook.is_done and self.server is None:
            self.main.kill()
        return self.main.is_done

    def run_hook(self) -> None:
        container = self.pod.variant.statefulset['spec']['template']['spec']['containers'][0]
        command = container['lifecycle']['preStop']['exec']['command']
        os.environ['HOSTNAME'], sys.argv = self.name, command[-3:]
        switchover.run_with_arguments(Member)

    def run_sidecar(self) -> None:
        process, model, world = self.sidecar[0], self.model, self.world
        self.actor = sidecar = actor.Actor(self.name, NAMESPACE)

        def has_changed() -> bool:
            return seen != model.version()

        while True:
            seen, failed = model.version(), False
            world.count('loops of members')
            try:
                sidecar.reconcile()
            except actor.FAILURES as error:
                sidecar.log('retrying after an error: %s' % error)
                failed = True
            if failed or has_changed() or self.server is None:
                process.pause(world.now + 1)
            else:
                # after a change, the primary's next periodic check of the marker is not skipped
                due = sidecar.label.due
                seconds = due - world.now if due - REFRESH_SECONDS <= model.changed_at else IDLE_SECONDS
                process.pause(world.now + max(seconds, 1), has_changed)

    def run_server(self) -> None:
        """What start.py and supervise.py do, without settings, disks and restores."""
        process, world, volume = self.main, self.world, self.pod.volume

        def is_stopping() -> bool:
            return self.hook is not None and self.hook.is_done

        def ends() -> bool:
            return is_stopping() or not server.is_alive or shutdown.RESTART_REQUESTED in self.files

        shutdown.remove_record(self.name, 'data')
        volume.data = volume.data or Data(self.model.uuid())
        while True:
            self.server = None
            self.files.discard(shutdown.RESTART_REQUESTED)
            seconds = self.model.duration(0, 0, 3, 12)
            if seconds:
                process.pause(world.now + seconds)
            while self.name in self.model.damaged:
                process.pause(world.now + 1)
            server = self.server = Server(self.model, self.name, volume.data)
            self.model.changes += 1
            process.pause(float('inf'), ends)
            if is_stopping():
                break
            world.note('%s restarts its server' % self.name)
            server.exit()
        if self.name in self.model.slow_to_leave:
            process.pause(world.now + self.model.slow_to_leave.pop(self.name))
        record = shutdown.prepare_record()
        server.depart()
        server.exit()
        if record:
            world.count('model shutdown record')
            shutdown.write_record(self.name, *record)
