"""PostgreSQL with Patroni. The controller, the preStop hook and the checks before Patroni starts are the real programs."""
from __future__ import annotations

import functools
import os

from cdk8s_patterns.postgresql import password_hash, patroni_api, psql, requirements
from cdk8s_patterns.postgresql.controller import damage
from cdk8s_patterns.postgresql.controller.engine import Engine
from cdk8s_patterns.postgresql.member import other_volumes, pre_promote, state_restore
from simulation import model, seams
from simulation.api_server import NAMESPACE
from simulation.models.postgresql import allowances, manual, pre_stop, queries, rest_api
from simulation.models.postgresql.data_directory import SEGMENT_BYTES
from simulation.models.postgresql.patroni import Patroni
from simulation.models.postgresql.store import Store, is_synchronous
from simulation.statefulset import Pod, Volume
from simulation.world import API, CONTROLLER, World, current

WRITES_PER_TICK = 0.7


class Model(model.Model):
    ENGINE = Engine
    DECISIONS = (manual.DIVERGED,)
    FAULTS = {'server_crash': 2, 'standbys_then_primary': 3, 'damaged_files': 1.5, 'removed_wal': 1, 'deleted_state': 1, 'dropped_database': 0.3,
              'interrupted_promotion': 1, 'unconfirmed_bulk': 1, 'unobserved_members': 0, 'forced_scale_down': 0}
    PATIENCE_SECONDS = 30

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.store = Store(world)
        self.records = 0
        # the writes that were made without a sync state
        self.asynchronous = 0
        self.hooks: dict[str, pre_stop.PreStop] = {}
        # the pods that have passed start.py once
        self.started: set[str] = set()
        # the origin of the pending failover request, and of the one that is being carried out
        self.requester: str | None = None
        self.requested: str | None = None
        self.interrupts_promotion = False

    @classmethod
    def install(cls) -> None:
        seams.replace(patroni_api, call=rest_api.call)
        seams.replace(psql, run=queries.run)
        seams.replace(damage, damage=queries.damage)
        seams.replace(requirements, lacking=lambda *_, **__: [])
        seams.replace(password_hash, verifier=lambda password, *_: verifier(password))
        seams.replace(state_restore, last_settings=lambda name: current().cluster.volumes[name].data.settings)
        seams.replace(pre_promote, newest_timeline=lambda name: current().cluster.volumes[name].data.head.timeline)
        pre_stop.install()

    def patroni(self, name: str | None) -> Patroni | None:
        pod = self.world.cluster.running.get(name or '')
        return pod.server if pod else None

    def members(self) -> list[str]:
        """Patroni's members are annotations of pods."""
        return [name for name, pod in self.world.cluster.pods.items() if pod.uid in self.started]

    def reaches(self, name: str, other: str) -> bool:
        """NetworkPolicies block new connections of a force-deleted pod."""
        cluster = self.world.cluster
        return cluster.is_reachable(name) and cluster.is_reachable(other) and self.world.connected(name, other)

    def system_passwords(self) -> dict[str, str]:
        return self.world.api.secret(self.world.want['system']['secretName'])

    def start(self, pod: Pod) -> None:
        pod.server, pod.last_exit = Patroni(self, pod), ''

    def prepare(self, pod: Pod) -> bool:
        """What start.py does before Patroni starts."""
        os.environ['HOSTNAME'], data = pod.name, pod.volume.data
        try:
            with self.world.acting(pod.name):
                if data is None and not other_volumes.may_start(NAMESPACE, pod.name):
                    return False
                if data is not None and pod.uid not in self.started:
                    state_restore.restore(NAMESPACE, self.world.cluster.name, data.system, pod.name)
        except OSError:
            return False
        self.started.add(pod.uid)
        pod.server.has_started, pod.annotations = True, {**pod.annotations, 'status': '{}'}
        return True

    def pre_stop(self, pod: Pod) -> bool:
        if pod.uid not in self.hooks:
            self.hooks[pod.uid] = pre_stop.PreStop(self.world, pod)
        return self.hooks[pod.uid].step()

    def stop(self, pod: Pod, clean: bool) -> None:
        if clean:
            pod.server.shut_down()
        pod.server.server.stop(clean=False)

    def ready(self, pod: Pod) -> bool:
        server = pod.server.server
        return pod.server.is_connected and (server.is_primary or server.source is not None)

    def tick(self) -> None:
        world = self.world
        pods = list(world.cluster.running.values())
        world.random.shuffle(pods)
        for pod in pods:
            if pod.server.has_started or self.prepare(pod):
                pod.server.loop()
        patronis: list[Patroni] = [pod.server for pod in pods if pod.server]
        primaries = [one.server for one in patronis if one.server.is_primary]
        for server in primaries:
            if world.chance(WRITES_PER_TICK):
                server.commit()
        passwords = self.system_passwords()
        for one in patronis:
            one.label()
            if one.server.runs and not one.server.is_primary:
                one.server.receive()
            if one.passwords != passwords and world.connected(one.name, API) and world.chance(0.5):
                one.passwords = passwords
        for server in primaries:
            server.acknowledge()

    def before_promotion(self, patroni: Patroni) -> None:
        """Asynchronous replication may lose writes in Patroni's own failover, and so may the user. The controller never may."""
        writes, requested, self.requested = patroni.data.head.writes, self.requested, None
        self.world.count('promotion by %s' % (requested if requested in (CONTROLLER, 'user') else 'hook' if requested else 'Patroni'))
        if requested == 'user':
            self.world.ledger.forgive(~writes, allowances.FORCED)
        elif requested != CONTROLLER and not is_synchronous(patroni.config):
            self.world.ledger.forgive(~writes, allowances.ASYNCHRONOUS)
        elif requested != CONTROLLER:
            self.world.ledger.forgive(~writes & self.asynchronous, allowances.ASYNCHRONOUS)
        self.world.ledger.promoted(patroni.name, writes)

    def writes_on(self, volume: Volume) -> int:
        return volume.data.head.writes

    @property
    def has_lost_data(self) -> bool:
        return self.world.ledger.destructions > 0

    def primary(self) -> str | None:
        return next((name for name, pod in self.world.cluster.running.items() if pod.server.server.is_primary), None)

    def trouble(self) -> str | None:
        want, primary = self.world.want, self.patroni(self.primary())
        if primary is None:
            return 'there is no primary'
        if primary.data.damage:
            return 'the primary rejects connections'
        servers = [primary.server, *primary.server.receivers()]
        if sorted(server.name for server in servers) != want['members']:
            return 'only %s follow %s' % (', '.join(sorted(server.name for server in servers)), primary.name)
        if any(primary.config.get(key) != want['config'][key] for key in ('synchronous_mode', 'synchronous_mode_strict', 'synchronous_node_count')):
            return 'the durability is not the declared one'
        if any(server.connections != want['config']['postgresql']['parameters']['max_connections'] for server in servers):
            return 'max_connections is not the declared one'
        head = primary.data.head
        for database in want['databases']:
            password = self.world.api.secret(database['secretName']).get('password', '')
            if database['name'] not in head.databases or head.verifiers.get(database['owner']) != verifier(password):
                return 'clients can\'t log in'
        return None

    def resolve(self, why: str) -> bool:
        for name, volume in self.world.cluster.volumes.items():
            if volume.data is not None:
                head = volume.data.head
                self.world.note('%s is at %d on timeline %d, after %s' % (name, head.position, head.timeline, head.history))
        done = manual.resolve(self, why)
        if done:
            self.world.note('MANUAL ' + done)
            self.world.count('manual ' + done)
        return bool(done)

    def fault_server_crash(self) -> str | None:
        return self.world.faults.on_victim(lambda pod: bool(pod.server) and pod.server.server.stop(clean=False))

    def fault_interrupted_promotion(self) -> str | None:
        self.interrupts_promotion = True
        return 'the next elected member stops between pre_promote and its promotion'

    def end_faults(self) -> None:
        self.interrupts_promotion = False

    def fault_unconfirmed_bulk(self) -> str | None:
        """The server of the primary crashes with WAL that Patroni has published, and that no standby has."""
        primary = self.patroni(self.primary())
        if primary is None or self.store.read('leader').get('leader') != primary.name:
            return None
        primary.server.append(SEGMENT_BYTES // 4)
        primary.renew()
        primary.server.stop(clean=False)
        return primary.name

    def fault_standbys_then_primary(self) -> str | None:
        """Leaves a sync state that lists only the primary, from which Patroni elects no other member."""
        primary, faults, random = self.patroni(self.primary()), self.world.faults, self.world.random
        if primary is None or not primary.server.receivers():
            return None
        pods, seconds = [standby.pod for standby in primary.server.receivers()], 0
        random.shuffle(pods)
        for pod in pods:
            faults.after(seconds, functools.partial(self.crash, pod))
            seconds += random.choice((0, 3, 6))
        faults.after(seconds + 3, lambda: faults.switch_off(primary.pod))
        return 'the standbys of %s crash one by one, and then its node' % primary.name

    def fault_unobserved_members(self) -> str | None:
        """Only with `--faults`. While the controller is down, members are added, confirm writes alone, and are removed."""
        primary, faults, cluster = self.patroni(self.primary()), self.world.faults, self.world.cluster
        if primary is None or self.trouble() or self.world.props['members'] != 3 or faults.controller_down:
            return None

        def replace_standbys(members: int, back_off: float) -> str:
            for pod in [pod for pod in cluster.running.values() if pod is not primary.pod]:
                cluster.stop(pod, back_off=back_off)
            faults.apply({**self.world.props, 'members': members})
            return 'the standbys crash, and members becomes %d' % members
        faults.after(21, lambda: replace_standbys(3, 0))
        faults.after(27, lambda: faults.switch_off(primary.pod))
        return '%s; %s' % (faults.fault_controller_down(), replace_standbys(5, 30))

    def fault_forced_scale_down(self) -> str | None:
        """Only with `--faults`. A scale-down removes the primary, whose pod is force-deleted."""
        primary = self.patroni(self.primary())
        if primary is None or self.world.props['members'] != 5 or primary.pod.name[-1] not in '34':
            return None
        self.world.faults.apply({**self.world.props, 'members': 3})
        self.world.cluster.terminate(primary.pod, force=True)
        return 'members becomes 3, and %s is force-deleted' % primary.pod.name

    def crash(self, pod: Pod) -> str:
        self.world.cluster.stop(pod, back_off=self.world.random.choice((12, 18, 60)))
        return pod.name + ' has crashed'

    def fault_damaged_files(self) -> str | None:
        """Of one member of a healthy cluster, which the controller promises to heal."""
        pod, volumes = self.world.faults.victim(), self.world.cluster.volumes.values()
        if pod is None or not pod.server or len(volumes) < 3 or self.trouble() or any(one.data and one.data.damage for one in volumes):
            return None
        pod.volume.data.damage = self.world.random.choice(('rejects', 'rejects', 'unstartable'))
        self.world.ledger.destructions += 1
        if pod.volume.data.damage == 'unstartable':
            pod.server.server.stop(clean=False)
        return '%s %s' % (pod.name, pod.volume.data.damage)

    def fault_removed_wal(self) -> str | None:
        """A bulk write, after which the primary no longer keeps WAL for absent standbys."""
        primary = self.patroni(self.primary())
        if primary is None or len(primary.server.confirming()) < primary.server.confirmations:
            return None
        primary.server.append(4 * SEGMENT_BYTES)
        head = primary.server.append()
        for server in [*primary.server.receivers(), primary.server]:
            server.data.head, server.data.oldest = head, head.position // SEGMENT_BYTES * SEGMENT_BYTES
        return primary.name

    def fault_deleted_state(self) -> str | None:
        """As when a namespace is created again with its old volumes."""
        cluster = self.world.cluster
        if cluster.down or not any(volume.data for volume in cluster.volumes.values()):
            return None
        for pod in list(cluster.running.values()):
            cluster.stop(pod)
        cluster.pods.clear()
        self.store.delete_all()
        return 'all pods and ConfigMaps'

    def fault_dropped_database(self) -> str | None:
        primary = self.patroni(self.primary())
        return primary.server.append(databases=('postgres',)) and primary.name if primary else None


def verifier(password: str) -> str:
    return 'SCRAM-SHA-256$1:c2FsdA==$' + password
