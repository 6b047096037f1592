"""One history: the real controller runs while faults occur, then while they last, and then until the cluster has converged."""
from __future__ import annotations

import os
import re
from typing import Any

from cdk8s_patterns.common import reports
from cdk8s_patterns.credentials import generated_secrets
from cdk8s_patterns.daemon import apply_status
from cdk8s_patterns.engine.controller import controller, order
from simulation.api_server import NAMESPACE, parse
from simulation.checks import DECIDED
from simulation.deletions import Deletions
from simulation.faults import Faults
from simulation.script import Script, Stage
from simulation.world import API, CONTROLLER, Restart, World

WHY = 'cdk8s-patterns/why'
# In a list of faults, it stands for those that the seed chooses.
RANDOM = 'random'
PAUSE_SECONDS = 3
START_SECONDS = 90
REPEATED_LOOPS, SKIPPED_LOOPS = 3, 2
# A trouble that lasts this long, in undisturbed loops, is a stall.
STALL_SECONDS, STALL_LOOPS = 45, 10
# How often a user follows the advice in `why`.
MAX_INTERVENTIONS = 30
CONFIRM = re.compile(r'kubectl --namespace \S+ annotate statefulset \S+ (?:\S+ )?--overwrite (\S+)=([\w.-]+)')
REPLACE = re.compile(r'kubectl --namespace \S+ delete pvc/data-(\S+) pod/')
GIVE_UP = re.compile(r'To give it up: kubectl --namespace \S+ delete pod ([\w-]+)')
SHARE = re.compile(r'(\S+) runs on the node that has the volume of (\S+), and both may have data')


class History:
    def __init__(self, world: World, faults: tuple[str, ...] = ()) -> None:
        self.world, self.cluster = world, world.cluster
        self.faults = world.faults = Faults(world)
        names = [name for name in faults if name != RANDOM]
        self.faults.names = names + (self.faults.names if RANDOM in faults or not names else [])
        self.process: Any = None
        self.deletions = Deletions(world)
        self.trouble: str | None = None
        # what the controller hasn't explained yet, since when, and for how many loops
        self.unexplained: tuple[Any, float, int] = (None, 0, 0)
        self.step: tuple[str, Any] | None = None
        self.repeated: tuple[Any, int] = (None, 0)
        self.confirmed: str | None = None
        self.reported: set[str] = set()
        world.before_tick = self.faults.tick
        for spec in world.want['secrets']:
            world.api.put('secrets', spec['name'], {'stringData': generated_secrets.contents(spec, NAMESPACE)})

    def run(self) -> str:
        """Returns the outcome, or raises Violation."""
        world, random = self.world, self.world.random
        if world.script:
            return self.play(world.script)
        world.note('props: %s; faults: %s' % (world.props, ', '.join(sorted(set(self.faults.names)))))
        if world.chance(0.85):
            self.loop()
            while self.trouble and world.now < START_SECONDS:
                self.loop()
        self.faults.rate, world.noise = random.choice((0.1, 0.2, 0.35)), random.choice((0, 0, 0.01, 0.04))
        until = world.now + random.choice((15, 30, 60, 90))
        while world.now < until:
            self.loop()
        self.faults.rate = world.noise = 0
        world.note('NO NEW FAULTS')
        until = world.now + random.choice((0, 0, 30))
        while self.trouble and (world.now < until or self.unexplained[2] and world.now < until + 3 * STALL_SECONDS):
            self.loop()
        world.note('THE FAULTS END')
        self.faults.end()
        return self.converge()

    def play(self, script: Script) -> str:
        self.world.note('props: %s; script: %s' % (self.world.props, script.name))
        stage = Stage(self.world, script)
        self.world.before_tick = stage.tick
        while not stage.is_over:
            self.loop()
        self.world.note('THE FAULTS END')
        self.faults.end()
        return self.converge()

    def converge(self) -> str:
        world, interventions = self.world, 0
        until, why, since = world.now + world.model.CONVERGENCE_SECONDS, self.why(), world.now
        self.loop()
        while self.trouble or self.why() or self.faults.replace_controller_at is not None or not self.is_applied():
            if self.why() != why:
                why, since = self.why(), world.now
            is_due = world.now - since >= (PAUSE_SECONDS if CONFIRM.search(why or '') else world.model.PATIENCE_SECONDS) or world.now >= until
            if why and is_due and interventions < MAX_INTERVENTIONS:
                since = world.now
                if self.intervene(why):
                    self.check_manual_steps(why)
                    until, interventions = world.now + world.model.CONVERGENCE_SECONDS, interventions + 1
            if world.now >= until:
                world.violate('convergence', '%s; why: %s' % (self.trouble or 'the controller isn\'t done', why))
            self.loop()
        if world.section('manual') == ['confirmation']:
            return 'converged after a confirmation'
        if world.section('manual') and set(world.section('manual')) <= {'confirmation', *world.model.DECISIONS}:
            return DECIDED
        return 'converged after a manual command' if interventions else 'converged'

    def check_manual_steps(self, why: str) -> None:
        """Ordinary actions need no manual step, except the confirmations of `confirmDataDeletion`, and the engine's `DECISIONS`."""
        world = self.world
        if not (world.script or world.is_ordinary()):
            return
        expected = world.script.manual if world.script else ('confirmation', *world.model.DECISIONS, *world.model.documented_steps(why))
        steps = [step for step in world.section('manual') or ['uncounted'] if step not in expected]
        if steps:
            world.violate('manual step', '%s; why: %s' % (steps[0], why))

    def is_applied(self) -> bool:
        return self.process is not None and self.process.applied.is_ready

    def record_apply(self, method: str, path: str, body: dict, content_type: str) -> None:
        """No generation is recorded as done while a pod is outdated or recalled. The request draws no random number."""
        applied = body['data'].get('applied') or ''
        outdated = [name for name, pod in self.cluster.pods.items() if pod.revision != self.cluster.revision]
        if applied.endswith('/%d' % self.cluster.generation) and outdated:
            self.world.violate('applied', 'the apply is recorded as done, but %s is outdated' % outdated[0])
        if applied.endswith('/%d' % self.cluster.generation) and self.cluster.replicas > len(self.world.want['members']):
            self.world.violate('applied', 'the apply is recorded as done with %d replicas' % self.cluster.replicas)
        self.world.api.respond(parse(method, path), body, content_type)

    def intervene(self, why: str) -> bool:
        """Runs a command that `why` names. The invariants apply to it too."""
        confirm, replace, share = CONFIRM.search(why), REPLACE.search(why), SHARE.search(why)
        if confirm and self.confirmed == confirm[2]:
            self.confirmed = None  # `why` is older than the confirmation
            return False
        if confirm:
            self.confirmed = confirm[2]
            self.world.note('MANUAL ' + confirm[0])
            self.world.count('manual confirmation')
            self.cluster.annotate(confirm[1], confirm[2])
        elif replace and replace[1] in self.cluster.pods and any(pod.unschedulable for pod in self.cluster.pods.values()):
            self.world.note('MANUAL ' + replace[0])
            self.world.count('manual replacement of a claim')
            self.cluster.volumes[replace[1]].deleted = True
            self.cluster.terminate(self.cluster.pods[replace[1]])
        elif (held := GIVE_UP.search(why)) and held[1] in self.cluster.pods:
            self.world.note('MANUAL ' + held[0])
            self.world.count('manual replacement of a claim')
            self.cluster.terminate(self.cluster.pods[held[1]])
        elif share and not self.cluster.shares_nodes:
            self.world.note('MANUAL hostSpread PREFERRED')
            self.world.count('manual sharing of a node')
            self.cluster.shares_nodes = True
            for pod in [pod for name, pod in self.cluster.pods.items() if name in share.groups()]:
                self.cluster.terminate(pod)
        else:
            return self.world.model.resolve(why)
        return True

    def why(self) -> str | None:
        return self.cluster.annotation(WHY)

    def loop(self) -> None:
        world, faults = self.world, self.faults
        is_replaced = faults.replace_controller_at is not None and world.now >= faults.replace_controller_at
        if faults.controller_down or (is_replaced and not (self.process and world.model.holds_controller())):
            self.process = faults.replace_controller_at = None
        if not faults.controller_down and (self.process or not self.cluster.is_hibernated):
            self.process = self.process or self.start_controller()
            try:
                world.count('loops all')
                world.failed_calls.clear()
                self.deletions = Deletions(world)
                self.process.loop()
            except Restart:
                self.process = None
        self.trouble = self.find_trouble()
        self.check_explanation()
        self.pause()

    def pause(self) -> None:
        """To save CPU time, a controller that repeats itself skips a few loops, until something happens."""
        world = self.world
        state = (self.process, self.step, self.trouble, self.faults.changes)
        self.repeated = (state, self.repeated[1] + 1 if state == self.repeated[0] else 1)
        world.sleep(self.process.pause if self.process else PAUSE_SECONDS)
        for _ in range(SKIPPED_LOOPS if self.repeated[1] >= REPEATED_LOOPS else 0):
            if self.faults.changes != state[-1] or self.find_trouble() != self.trouble:
                break
            world.sleep(PAUSE_SECONDS)

    def find_trouble(self) -> str | None:
        return self.world.model.trouble() or self.cluster.trouble()

    def start_controller(self) -> Any:
        world = self.world
        world.note('the controller starts')
        os.environ.clear()
        os.environ.update(world.variant.env)
        os.environ[apply_status.DIGEST_VARIABLE] = world.variant.statefulset['metadata']['annotations'][reports.DECLARATION]
        world.report_copies.pop(CONTROLLER, None)
        process: Any = controller.Controller(world.variant.want_file, NAMESPACE, world.model.ENGINE(NAMESPACE))
        process.applied.call = self.record_apply
        act = process.act

        def counted(want: Any, step: str, argument: Any) -> None:
            self.step = step, argument
            world.count('step ' + step)
            if step == 'done' and world.failed_calls:
                world.violate('done', 'the controller is done, although %s refuses %s' % world.failed_calls[0])
            world.model.before_step(step, argument)
            deletes = step in order.DELETES or step in process.engine.DELETES
            if deletes:
                self.deletions.before(step, argument)
            act(want, step, argument)
            if deletes:
                self.deletions.after(step)
        process.act = counted
        return process

    def check_explanation(self) -> None:
        """Every stall has a `why`, and an Event with the same message."""
        world, why = self.world, self.why()
        self.reported.update(event['message'] for event in world.api.events)
        world.api.events.clear()
        # the API doesn't show the preStop hook of a container that the kubelet restarts
        is_hidden = any(pod.restarting and pod.ready for pod in self.cluster.pods.values()) and not world.model.trouble()
        if is_hidden or why in self.reported or not (self.trouble and self.process and world.connected(CONTROLLER, API)):
            self.unexplained = (None, 0, 0)
            return
        state, (before, since, loops) = (self.trouble, world.glitches, self.process), self.unexplained
        self.unexplained = (state, since, loops + 1) if state == before else (state, world.now, 1)
        if state == before and loops >= STALL_LOOPS and world.now - since >= STALL_SECONDS:
            world.violate('why', 'for %d s there is no %s, although %s' % (world.now - since, 'Event' if why else 'why', self.trouble))
