"""The members' real steps of a major upgrade, on real files, between modelled servers (member.py, patroni.py).

At each request, rename and step of a server, other members may run, and a fault may occur.
"""
from __future__ import annotations

import contextlib
import json
import re
import shutil
import tempfile
from pathlib import Path
from typing import Any

from cdk8s_patterns.common import kube_api
from cdk8s_patterns.engine.approval import APPROVED
from cdk8s_patterns.postgresql import patroni_api, upgrade_record
from cdk8s_patterns.postgresql.controller import major_upgrade
from cdk8s_patterns.postgresql.member.member_report import ANNOTATION as REPORT
from cdk8s_patterns.postgresql.upgrade import upgrade_volume
from simulation.model import Model as Model
from simulation.models.postgresql_upgrade.member import NEW, OLD, Member, create
from simulation.models.postgresql_upgrade.patroni import Patroni
from simulation.seams import replace
from simulation.world import Restart, World

FAULTS = ('error', 'kill', 'deleted_pod', 'lost_node', 'lost_volume', 'partition', 'stall', 'lag', 'revert', 'hibernate', 'old_pods', 'unfit')
ROUND_SECONDS = 4
CONVERGENCE_ROUNDS = 150
# In which a lost node is absent, and in which the others have to end the attempt without it.
LOST_SECONDS, MAX_OFFLINE_SECONDS = 300, 200


class History:
    def __init__(self, world: World, faults: tuple[str, ...] = ()) -> None:
        self.world, self.faults = world, faults or world.random.sample(FAULTS, world.random.randint(1, 3))
        self.folder = Path(tempfile.mkdtemp())
        self.members = {name: Member(self, name, self.folder) for name in world.want['members']}
        self.patroni = Patroni(self)
        self.config = {'initialize': '1', 'config': json.dumps(world.want['config'])}
        self.annotations = dict(world.variant.statefulset['metadata'].get('annotations') or {})
        self.number = self.version = self.generation = 1
        self.is_declared = True
        # the members in the middle of a step, the innermost last
        self.stack: list[Member] = []
        self.unfit = world.random.choice(list(self.members)) if 'unfit' in self.faults else None
        self.archived, self.proven = 0, None
        # the faults begin in this phase, so that the late ones are reached
        self.first_phase = world.random.choice(('', 'stopping', 'converting', 'proving', 'proving', 'upgraded'))
        self.rate, self.budget, self.caused = 0.0, world.random.choice((1, 1, 2, 5)), 0
        self.offline_since = 0.0
        self.has_lost_volume = False
        replace(kube_api, call=self.api)
        replace(patroni_api, call=self.rest)
        replace(upgrade_volume, sync=lambda path: None, move=self.move)

    def run(self) -> str:
        self.world.note('props: %s; faults: %s' % (self.world.props, ', '.join(self.faults)))
        try:
            for member in self.members.values():
                create(member.volume.data, OLD, 1, timeline=1, inherited=0)
                member.table.write_text(json.dumps({'rows': 0, 'format': OLD}))
            return self.attempts()
        finally:
            shutil.rmtree(self.folder)

    def attempts(self) -> str:
        for _ in range(8 if self.unfit else 0):
            self.round()
        self.unfit = None
        self.settle()
        outcome = 'upgraded' if self.phase() == 'done' else 'returned, then upgraded'
        self.world.note('THE FAULTS END')
        self.budget = 0
        self.apply(True)
        if self.phase() == 'returned':
            self.annotate({upgrade_record.ANNOTATION: None})
        self.settle()
        if self.phase() != 'done' or any(member.volume.major() != NEW for member in self.members.values()):
            self.world.violate('convergence', 'without faults, the upgrade has ended with %s' % upgrade_record.parse(self.config))
        if not self.caused and self.world.section('copies'):
            self.world.violate('copy', 'a replica was copied without a fault')
        return outcome

    def settle(self) -> None:
        for number in range(2 * CONVERGENCE_ROUNDS):
            self.round()
            if self.is_settled():
                self.patroni.replicate(self.patroni.last_primary, 1)
                for member in self.members.values():
                    self.patroni.check_rows(member)
                return
            if number == CONVERGENCE_ROUNDS:
                self.intervene()
        self.world.violate('convergence', '%s, %s' % (self.phase(), [member.annotations for member in self.members.values()]))

    def is_settled(self) -> bool:
        members = self.members.values()
        if not self.is_healthy() or any(self.world.now < member.lags_until for member in members):
            return False
        if not self.is_declared:
            return self.phase() not in upgrade_record.OFFLINE
        return self.phase() in ('done', 'returned') and all(member.has_upgrade and not member.volume.work.exists() for member in members)

    def is_healthy(self) -> bool:
        return bool(self.patroni.primary()) and all(one.patroni and one.server and one.is_reachable() for one in self.members.values())

    def intervene(self) -> None:
        """The manual steps of postgresql-upgrade.md. A single fault needs none."""
        self.budget = 0
        if self.caused > 1 and not self.is_declared:
            self.world.count('manual the upgrade is declared again')
            self.apply(True)
        if self.caused > 1 and self.has_lost_volume and not self.patroni.primary():
            self.world.count('manual failover')
            self.patroni.elect(by_force=True)

    def round(self) -> None:
        self.world.now += ROUND_SECONDS
        self.patroni.tick()
        self.update_pods()
        for member in self.world.random.sample(list(self.members.values()), len(self.members)):
            self.step(member)
        if self.phase() not in upgrade_record.OFFLINE:
            self.offline_since = self.world.now
        if self.world.now - self.offline_since > MAX_OFFLINE_SECONDS and self.caused == 1 and len(self.members) > 1:
            self.world.violate('outage', 'the attempt neither continues nor returns after one fault')

    def update_pods(self) -> None:
        """The controller's rolling update, and a user who confirms each deletion."""
        want: Any = self.world.want if self.is_declared else {'major': OLD}
        for member in self.members.values():
            pod: Any = {'reported': member.annotations.get(REPORT)}
            is_outdated = member.has_upgrade != self.is_declared and not major_upgrade.is_kept(want, upgrade_record.parse(self.config), pod)
            if is_outdated and (self.is_healthy() or not (member.patroni and member.server)):
                self.fault_deleted_pod(member)
            for value in re.findall(APPROVED + r'=(\S+)', pod['reported'] or ''):
                self.annotations[APPROVED] = value

    def step(self, member: Member) -> None:
        """As start.py and upgrade_agent.py do."""
        if member in self.stack or self.world.now < member.down_until:
            return
        steps = member.steps or member.boot()
        self.stack.append(member)
        with contextlib.suppress(Restart, OSError), self.world.acting(member.name):
            if not member.has_upgrade:
                member.patroni = OLD
            elif member.patroni is None:
                member.patroni = (member.volume.major() or NEW) if steps.offline() else None
            elif steps.online(member.patroni):
                member.patroni = None
        self.stack.pop()

    def point(self, can_fail: bool = False) -> None:
        world, member = self.world, self.stack[-1]
        if self.phase() == self.first_phase and not self.rate:
            self.rate = world.random.choice((0.03, 0.1, 0.3)) / len(self.members)
        if self.caused < self.budget and world.chance(self.rate * (4 if can_fail else 1)):
            fault = world.random.choice(self.faults)
            victim = world.random.choice([member, self.patroni.last_primary, *self.members.values()])
            self.caused += 1
            world.note('FAULT %s of %s, in a step of %s' % (fault, victim.name, member.name))
            world.count('fault %s in the phase %s' % (fault, self.phase() or 'of the check'))
            getattr(self, 'fault_' + fault)(victim)
        elif world.chance(0.05):
            self.step(world.random.choice(list(self.members.values())))
        if member.steps is None:
            raise Restart()

    def move(self, source: Path, target: Path) -> None:
        member = self.stack[-1]
        if source == member.volume.data and member.volume.new_system() != self.config['initialize']:
            self.check_deletion(member)
        self.point(can_fail=True)
        source.rename(target)
        self.point(can_fail=True)

    def check_deletion(self, member: Member) -> None:
        if self.world.props['confirmDataDeletion'] and APPROVED not in self.annotations:
            self.world.violate('confirmation', '%s deletes its data without a confirmation' % member.name)
        if self.patroni.last_primary is member:
            self.world.violate('deletion', '%s deletes its data before another member has taken over' % member.name)

    def reach(self, name: str) -> Member:
        if not self.stack[-1].is_reachable() or not self.members[name].is_reachable():
            raise TimeoutError('timed out')
        return self.members[name]

    def rest(self, host: str, method: str, path: str, body: Any = None, timeout: float = 3) -> dict:
        member = self.reach(host)
        if path == '/patroni' and not member.patroni:
            raise OSError('HTTP Error 503')
        return self.patroni.status(member) if member.patroni else {}

    def api(self, method: str, path: str, body: Any = None, content_type: str = '') -> dict:
        self.point()
        member = self.reach(self.stack[-1].name)
        if method == 'GET':
            return self.get(path)
        metadata = body['metadata']
        if '/pods/' in path:
            member.annotations = {key: value for key, value in metadata['annotations'].items() if value}
        elif metadata.get('resourceVersion', self.version) != self.version:
            raise OSError('HTTP Error 409')
        else:
            self.annotate(metadata['annotations'])
            self.check_record(member, 'initialize' in metadata['annotations'])
        self.point()
        return {}

    def get(self, path: str) -> dict:
        if path.endswith('-config'):
            return {'metadata': {'annotations': self.config, 'resourceVersion': self.version}}
        if path.endswith('-sync'):
            return {'metadata': {'annotations': {'sync_standby': ','.join(one.name for one in self.patroni.followers())}}}
        if '/statefulsets/' in path:
            return {'metadata': {'name': 'orders', 'namespace': 'shop', 'generation': self.generation, 'annotations': self.annotations},
                    'spec': {'replicas': len(self.members), 'template': self.template(self.is_declared)}}
        return {'items': [{**self.template(one.has_upgrade), 'metadata': {'name': name, 'annotations': one.annotations},
                           'status': {'podIP': name, 'conditions': [{'type': 'Ready', 'status': str(bool(one.server))}]}}
                          for name, one in self.members.items()]}

    def template(self, has_upgrade: bool) -> dict:
        return self.world.variant.statefulset['spec']['template'] if has_upgrade else {'spec': {'containers': [{}]}}

    def check_record(self, member: Member, commits: bool) -> None:
        record = upgrade_record.parse(self.config)
        self.world.note('%s writes %s' % (member.name, {**record, 'digest': None}))
        if self.unfit:
            self.world.violate('check', 'the upgrade begins although the check has failed on %s' % self.unfit)
        if commits and self.patroni.acknowledged & ~self.archived:
            self.world.violate('archive', 'the archive of the old version lacks acknowledged rows')
        if commits and record['replicas'] and (self.proven != record['new'] or not record['finished']):
            self.world.violate('proof', 'clients get the new version without statistics, or without a replica')

    def annotate(self, changes: dict) -> None:
        self.config = {key: value for key, value in {**self.config, **changes}.items() if value is not None}
        self.version += 1

    def phase(self) -> str:
        return upgrade_record.parse(self.config)['phase']

    def next_number(self) -> int:
        self.number += 1
        return self.number

    def apply(self, is_declared: bool) -> None:
        self.generation += is_declared != self.is_declared
        self.is_declared = is_declared

    def fault_error(self, member: Member) -> None:
        raise OSError('Input/output error')

    def fault_kill(self, member: Member) -> None:
        member.kill(self.world.random.choice((0, 10)))

    def fault_deleted_pod(self, member: Member) -> None:
        member.kill(self.world.random.choice((5, 20)))
        member.has_upgrade, member.annotations = self.is_declared, {}

    def fault_lost_node(self, member: Member) -> None:
        member.kill(LOST_SECONDS)

    def fault_lost_volume(self, member: Member) -> None:
        if len(self.members) > 1 and not self.has_lost_volume:
            self.has_lost_volume = True
            self.fault_deleted_pod(member)
            shutil.rmtree(member.volume.data.parent)

    def fault_partition(self, member: Member) -> None:
        member.cut_until = self.world.now + self.world.random.choice((10, 100))

    def fault_stall(self, member: Member) -> None:
        """The process that is in a step continues it much later."""
        self.stack[-1].cut_until = self.world.now + 25 * ROUND_SECONDS
        for _ in range(25):
            self.round()

    def fault_lag(self, member: Member) -> None:
        member.lags_until = self.world.now + 30

    def fault_revert(self, member: Member) -> None:
        self.apply(not self.is_declared)

    def fault_hibernate(self, member: Member) -> None:
        for one in self.members.values():
            self.fault_deleted_pod(one)

    def fault_old_pods(self, member: Member) -> None:
        """For a while, all members run without the upgrade's programs."""
        self.caused += 1
        self.apply(False)
        self.fault_hibernate(member)
        for _ in range(10):
            self.round()
        self.apply(True)
        self.fault_hibernate(member)

    def fault_unfit(self, member: Member) -> None:
        """It has preceded all other faults."""
