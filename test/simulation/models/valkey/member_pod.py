"""The containers of a member: the real agent, and run.sh and stop.sh, which are modelled from their text."""
from __future__ import annotations

from typing import TYPE_CHECKING, Any, Callable

from cdk8s_patterns.valkey.member import agent, files
from simulation.models.valkey.sentinel import Sentinel
from simulation.models.valkey.server import Data, Server
from simulation.process import Process
from simulation.statefulset import Pod

if TYPE_CHECKING:
    from simulation.models.valkey import Model

DAEMONS = {'sentinel': Sentinel, 'server': Server}
# The readiness probe's period times its threshold (containers.ts), and the limit of stop.sh.
NOT_READY_SECONDS, HOOK_SECONDS = 6, 100


class MemberPod:
    def __init__(self, model: Model, pod: Pod) -> None:
        self.model, self.world, self.pod, self.name = model, model.world, pod, pod.name
        pod.volume.data = pod.volume.data or Data()
        # all but those of the volume; they survive a restart of the containers, but not of the node
        self.files = model.run_folders.setdefault(pod.uid, {})
        self.files[files.CONFIG] = self.world.variant.files['config.json']
        self.updated_at: float | None = None
        self.daemons: dict[str, Any] = {}
        # when the kubelet starts each container that doesn't run
        self.start_at = dict.fromkeys(('agent', *DAEMONS), self.world.now)
        self.agent: agent.Agent | None = None
        self.due: dict[Callable[[], float], float] = {}
        self.hook: Process | None = None
        self.hook_until: float | None = None
        self.ready_at = float('-inf')
        self.waits_since = self.world.now

    @property
    def server(self) -> Server | None:
        return self.daemons.get('server')

    def folder_of(self, path: str) -> dict[str, str]:
        return self.pod.volume.data.files if path.startswith(files.VOLUME) else self.files

    def end(self, container: str, clean: bool = False, back_off: float = 0) -> None:
        self.model.changes += 1
        self.start_at[container] = self.world.now + back_off
        if container in self.daemons:
            self.daemons.pop(container).exit(clean)
        elif container == 'agent':
            if self.hook:
                self.hook.kill()
            self.agent = self.hook = None

    def start(self, container: str) -> None:
        del self.start_at[container]
        self.model.changes += 1
        if container == 'agent':
            self.agent = agent.Agent(self.name)
            # the first two have their own turns, and there are no sizes to measure
            others = self.agent.local.watch, self.agent.before_stop, self.agent.local.measure
            self.due = {loop: 0 for loop in self.agent.loops() if loop not in others}
        else:
            for path in (files.RUN + container + '.next', *((files.STOPPING, files.MAY_STOP) if container == 'server' else ())):
                self.files.pop(path, None)
            self.files[files.RUN + container + '.waiting'] = ''
            self.waits_since = self.world.now if container == 'server' else self.waits_since

    def run_containers(self) -> None:
        now = self.world.now
        for container in [name for name, at in self.start_at.items() if now >= at]:
            self.start(container)
        for kind, daemon in DAEMONS.items():
            path = files.RUN + kind
            if path + '.next' in self.files and kind not in self.start_at:
                del self.files[path + '.waiting']
                self.files[path + '.conf'] = self.files.pop(path + '.next')
                self.daemons[kind] = daemon(self, self.files[path + '.conf'])
                self.model.changes += 1
                if kind == 'server' and self.pod.volume.data.is_damaged:
                    self.end(kind, back_off=10)
        current = self.world.variant.files['config.json']
        if self.files[files.CONFIG] != current and self.world.connected(self.name, 'api'):
            self.updated_at = self.updated_at or now + self.world.random.choice((0, 10, 60))
            if now >= self.updated_at:
                self.files[files.CONFIG], self.updated_at = current, None

    def watch(self) -> None:
        if self.agent:
            self.agent.local.watch()

    def run_agent(self) -> None:
        """Its threads take turns, in a random order."""
        if self.agent is None:
            return
        now, changes = self.world.now, self.model.changes
        due = [loop for loop, at in self.due.items() if now >= at]
        self.world.random.shuffle(due)
        for loop in due:
            self.due[loop] = now + loop()
        if files.STOPPING in self.files and files.MAY_STOP not in self.files:
            self.hook = self.hook or Process(self, self.agent.before_stop, now)
            if self.hook.is_due(now):
                self.hook.resume()
        if self.model.changes != changes:
            self.watch()
        if self.agent.is_ready():
            self.ready_at = now

    def is_ready(self) -> bool:
        return self.model.active_at - self.ready_at < NOT_READY_SECONDS

    def pre_stop(self) -> bool:
        if self.hook_until is None:
            self.hook_until, self.files[files.STOPPING] = self.world.now + HOOK_SECONDS, ''
            self.model.changes += 1
        return files.MAY_STOP in self.files or 'server' in self.start_at or self.world.now >= self.hook_until
