"""The StatefulSet controller, the scheduler, the kubelets, claims on local volumes, and evictions."""
from __future__ import annotations

import dataclasses
from typing import TYPE_CHECKING, Any

from simulation.api_server import NAMESPACE, Rejection, Request, check_preconditions, merged, selects, timestamp
from simulation.variants import Variant

if TYPE_CHECKING:
    from simulation.world import World

# Until the pods of a node that is down are marked as not ready.
NODE_GRACE_SECONDS = 40
CONFIRMS = 'cdk8s-patterns/confirm-data-deletion'

# The reports that scripts and invariants use. They are in a ConfigMap.
REPORTS = ('why', 'recalled', 'counted-members', 'when-scaled-members', 'used-approval')


@dataclasses.dataclass(eq=False)
class Volume:
    uid: str
    created: str
    node: int | None = None
    deleted: bool = False
    # the engine's; None while it is empty
    data: Any = None


@dataclasses.dataclass(eq=False)
class Pod:
    name: str
    uid: str
    revision: str
    variant: Variant
    volume: Volume
    labels: dict[str, str]
    created: str = dataclasses.field(default_factory=timestamp)
    annotations: dict[str, str] = dataclasses.field(default_factory=dict)
    node: int | None = None
    ready: bool = False
    unschedulable: bool = False
    leaving: bool = False
    # the kubelet stops the container, although the pod isn't deleted
    restarting: bool = False
    # when a terminating container is killed, and the earliest start of the next one
    deadline: float = 0
    start_at: float = 0
    # the termination message of the previous container
    last_exit: str = ''
    # the engine's, while the container runs
    server: Any = None

    @property
    def props(self) -> dict[str, Any]:
        return self.variant.props

    @property
    def grace_seconds(self) -> float:
        return self.variant.statefulset['spec']['template']['spec']['terminationGracePeriodSeconds']


class Cluster:
    def __init__(self, world: World) -> None:
        self.world, self.name = world, world.want['name']
        # all by the name of the member; a force-deleted pod is only in `running`
        self.pods: dict[str, Pod] = {}
        self.running: dict[str, Pod] = {}
        self.volumes: dict[str, Volume] = {}
        # when each node went down
        self.down: dict[int, float] = {}
        self.shares_nodes = False
        self.spare_nodes = world.random.choice((0, 0, 2))
        # changes of the pod template that no prop causes
        self.edits = 0
        self.generation = self.observed = 0
        self.revision = ''
        # otherwise a volume is an emptyDir
        self.has_claims = bool(world.variant.statefulset['spec'].get('volumeClaimTemplates'))
        self.is_hibernated = False
        self.allows_scaling = world.script is None or world.script.recalls
        self.apply(world.variant)
        world.api.put('configmaps', self.name + '-status', {})

    def apply(self, variant: Variant) -> None:
        previous = self.world.variant.statefulset['metadata'].get('annotations', {})
        self.world.variant = variant
        self.generation += 1
        metadata, spec = variant.statefulset['metadata'], variant.statefulset['spec']
        annotations = {**dict.fromkeys(previous), **metadata.get('annotations', {})}
        ours = {key: value for key, value in annotations.items() if key.startswith('cdk8s-patterns/')}
        ours['cdk8s-patterns/hibernated'] = str(spec['replicas']) if self.is_hibernated else None
        self.world.api.patch('statefulsets', self.name, {
            'metadata': {'generation': self.generation, 'annotations': ours},
            'spec': {'replicas': 0 if self.is_hibernated else spec['replicas'], 'selector': spec['selector']}, 'status': {}})

    def scale(self, replicas: int) -> dict:
        """The subresource `scale`. The next apply sets the declared number again."""
        if not self.allows_scaling:
            raise Rejection(403, 'a policy denies the request')
        self.world.note('the StatefulSet is scaled to %d' % replicas)
        if self.world.actor == 'controller' and not self.world.is_ticking and (self.is_hibernated or replicas < len(self.world.want['members'])):
            self.world.violate('scale', 'the controller scales to %d against a newer apply' % replicas)
        self.generation += 1
        return self.world.api.patch('statefulsets', self.name, {'metadata': {'generation': self.generation}, 'spec': {'replicas': replicas}})

    @property
    def replicas(self) -> int:
        return self.world.api.objects['statefulsets', self.name]['spec']['replicas']

    def annotation(self, key: str) -> str | None:
        """Returns an annotation of the StatefulSet, or a report of its controller."""
        report, objects = key.partition('/')[2], self.world.api.objects
        if report in REPORTS:
            return objects['configmaps', self.name + '-status'].get('data', {}).get(report)
        return objects['statefulsets', self.name]['metadata'].get('annotations', {}).get(key)

    def annotate(self, key: str, value: str) -> None:
        report = key.partition('/')[2]
        if report in REPORTS:
            self.world.api.patch('configmaps', self.name + '-status', {'data': {report: value}})
            self.world.report_copies.clear()
        else:
            self.world.api.patch('statefulsets', self.name, {'metadata': {'annotations': {key: value}}})

    def has_unused_approval(self) -> bool:
        return self.annotation('cdk8s-patterns/approved-data-deletion') not in (None, self.annotation('cdk8s-patterns/used-approval'))

    def is_reachable(self, name: str) -> bool:
        """The name of a force-deleted pod no longer resolves."""
        return name in self.running and self.pods.get(name) is self.running[name]

    def trouble(self) -> str | None:
        if self.observed != self.generation or sorted(self.pods) != self.world.want['members']:
            return 'the pods are ' + ', '.join(sorted(self.pods))
        names = ['%s (%s)' % (name, pod.uid) for name, pod in self.pods.items()
                 if pod.leaving or pod.restarting or not pod.ready or pod.revision != self.revision]
        return 'not ready or outdated: ' + ', '.join(names) if names else None

    def ready_members(self) -> list[str]:
        return [name for name, pod in self.pods.items() if name in self.world.want['members'] and pod.ready and not pod.leaving]

    def strands_removed_members(self) -> bool:
        """Whether a hibernation would now stop removed members while a remaining one isn't there to take over."""
        members = self.world.want['members']
        return len(self.ready_members()) < len(members) and any(name not in members for name in self.pods)

    def tick(self) -> None:
        if self.world.connected('api', 'api'):
            self.reconcile()
        for pod in [*self.running.values(), *(pod for name, pod in self.pods.items() if self.running.get(name) is not pod)]:
            if pod.node in self.down:
                pod.ready = pod.ready and self.world.now < self.down[pod.node] + NODE_GRACE_SECONDS
            else:
                self.run(pod)

    def reconcile(self) -> None:
        variant, members = self.world.variant, ['%s-%d' % (self.name, ordinal) for ordinal in range(self.replicas)]
        if self.observed != self.generation:
            self.observed, self.revision = self.generation, '%s-%s-%d' % (self.name, variant.template, self.edits)
            self.world.api.put('controllerrevisions', self.revision, {'data': self.revision})
            self.world.api.patch('statefulsets', self.name, {'status': {'observedGeneration': self.observed, 'updateRevision': self.revision}})
        if variant.statefulset['spec']['persistentVolumeClaimRetentionPolicy']['whenScaled'] == 'Delete':
            for name in self.volumes.keys() - {*self.world.want['members'], *self.pods}:
                self.volumes[name].deleted = True
        for name in [name for name, volume in self.volumes.items() if volume.deleted]:
            if name not in self.running and (name not in self.pods or self.pods[name].node is None):
                self.world.note('the volume of %s is deleted' % name)
                del self.volumes[name]
        for name in [name for name in self.pods if name not in members]:
            self.terminate(self.pods[name])
        for name in members:
            if name not in self.volumes or not (self.has_claims or name in self.pods):
                self.volumes[name] = Volume(self.world.api.uid(), timestamp())
            if name not in self.pods:
                labels = {**variant.statefulset['spec']['template']['metadata']['labels'], 'controller-revision-hash': self.revision,
                          'statefulset.kubernetes.io/pod-name': name}
                self.pods[name] = Pod(name, self.world.api.uid(), self.revision, variant, self.volumes[name], labels)
        waiting = [pod for pod in self.pods.values() if pod.node is None and not pod.leaving]
        self.world.random.shuffle(waiting)
        for pod in waiting:
            self.schedule(pod)

    def schedule(self, pod: Pod) -> None:
        """Members don't share a node, and a volume stays on its first node."""
        pod.volume = volume = self.volumes[pod.name]
        taken = [] if self.shares_nodes else [other.node for other in self.pods.values()]
        nodes = range(self.replicas + self.spare_nodes) if volume.node is None else [volume.node]
        free = [node for node in nodes if node not in taken and node not in self.down]
        pod.unschedulable = not free or volume.deleted
        if not pod.unschedulable:
            pod.node = volume.node = self.world.random.choice(free)
            pod.start_at = self.world.now + self.world.random.choice((0, 0, 0, 3, 9))
            if sum(other.node == pod.node for other in self.volumes.values()) > 1:
                self.world.count('model two local volumes on one node')

    def run(self, pod: Pod) -> None:
        """One pass of the kubelet. A pod waits for the previous user of its volume (volume_lock.py)."""
        world, runs = self.world, self.running.get(pod.name) is pod
        if pod.leaving:
            pod.ready = pod.ready and runs
            if runs and (world.now >= pod.deadline or world.model.pre_stop(pod)):
                self.stop(pod, clean=world.now < pod.deadline)
            if self.running.get(pod.name) is not pod and self.pods.get(pod.name) is pod and world.connected('api', 'api'):
                del self.pods[pod.name]
        elif pod.restarting and (world.now >= pod.deadline or world.model.pre_stop(pod)):
            self.stop(pod, clean=world.now < pod.deadline)
        elif runs:
            pod.ready = world.model.ready(pod)
        elif pod.node is not None and world.now >= pod.start_at and pod.name not in self.running:
            world.note('%s starts on node %d%s' % (pod.name, pod.node, ', empty' if pod.volume.data is None else ''))
            self.running[pod.name] = pod
            world.model.start(pod)

    def stop(self, pod: Pod, clean: bool = False, back_off: float = 0) -> None:
        """Ends a container. The kubelet starts it again, unless the pod is terminating."""
        if self.running.get(pod.name) is pod:
            self.world.note('%s %s' % (pod.name, 'stops' if clean else 'is killed'))
            self.world.model.stop(pod, clean)
            del self.running[pod.name]
            pod.server, pod.start_at = None, self.world.now + back_off
            pod.ready = pod.ready and pod.node in self.down
            pod.restarting = False

    def restart(self, pod: Pod) -> bool:
        """The kubelet runs the preStop hook, stops the container, and starts it again. The API shows no deletion."""
        if pod.leaving or pod.restarting or self.running.get(pod.name) is not pod:
            return False
        pod.restarting, pod.deadline = True, self.world.now + pod.grace_seconds
        return True

    def terminate(self, pod: Pod, force: bool = False) -> None:
        if not pod.leaving:
            self.world.note('%s is terminating' % pod.name)
            pod.leaving, pod.deadline = True, self.world.now + pod.grace_seconds
        if force:
            pod.deadline = min(pod.deadline, self.world.now + self.world.random.choice((2, 6, 30)))
            del self.pods[pod.name]

    def evict(self, pod: Pod) -> bool:
        """Whether the PodDisruptionBudget allows it."""
        budget, healthy = self.world.variant.budget, sum(other.ready and not other.leaving for other in self.pods.values())
        if budget and pod.node is not None and not pod.leaving:
            needed = budget.get('minAvailable') or (self.replicas or len(self.world.want['members'])) - budget['maxUnavailable']
            if (pod.ready or budget.get('unhealthyPodEvictionPolicy') != 'AlwaysAllow') and healthy - pod.ready < needed:
                return False
        self.terminate(pod)
        return True

    def respond(self, request: Request, body: Any) -> dict:
        if request.resource == 'persistentvolumeclaims':
            return self.respond_for_claim(request, body)
        if request.verb == 'list':
            return {'items': [self.manifest(pod) for _, pod in sorted(self.pods.items()) if selects(request.selector, pod.labels)]}
        pod = self.pods.get(request.name)
        if pod is None:
            raise Rejection(404, 'pods %s not found' % request.name)
        check_preconditions({'name': pod.name, 'uid': pod.uid}, (body or {}).get('deleteOptions', body))
        if request.resource == 'pods/eviction' and not self.evict(pod):
            raise Rejection(429, 'Cannot evict pod as it would violate the pod\'s disruption budget.')
        if request.verb == 'delete':
            self.terminate(pod)
        if request.verb == 'patch':
            metadata = merged({'labels': pod.labels, 'annotations': pod.annotations}, body.get('metadata', {}))
            pod.labels, pod.annotations = metadata['labels'], metadata['annotations']
        return self.manifest(pod)

    def respond_for_claim(self, request: Request, body: Any) -> dict:
        volume = self.volumes.get(request.name.partition('-')[2])
        if volume is None or not self.has_claims:
            raise Rejection(404, 'persistentvolumeclaims %s not found' % request.name)
        metadata: dict = {'name': request.name, 'uid': volume.uid, 'creationTimestamp': volume.created}
        if request.verb == 'delete':
            check_preconditions(metadata, body)
            volume.deleted = True
        if volume.deleted:
            metadata['deletionTimestamp'] = volume.created
        if volume.node is None:
            return {'metadata': metadata, 'spec': {}}
        metadata['annotations'] = {'volume.kubernetes.io/selected-node': 'node-%d' % volume.node}
        return {'metadata': metadata, 'spec': {'volumeName': 'pvc-' + volume.uid}}

    def manifest(self, pod: Pod) -> dict:
        metadata = {'name': pod.name, 'namespace': NAMESPACE, 'uid': pod.uid, 'labels': pod.labels,
                    'annotations': pod.annotations, 'creationTimestamp': pod.created}
        if pod.leaving:
            metadata['deletionTimestamp'] = pod.volume.created
        conditions = [{'type': 'Ready', 'status': str(pod.ready)}]
        if pod.unschedulable:
            conditions.append({'type': 'PodScheduled', 'status': 'False', 'reason': 'Unschedulable', 'message': 'no node is available'})
        spec = {'affinity': pod.variant.statefulset['spec']['template']['spec'].get('affinity')}
        status: dict = {'conditions': conditions}
        if pod.node is not None:
            spec['nodeName'], status['podIP'] = 'node-%d' % pod.node, self.world.model.pod_ip(pod)
        if pod.last_exit:
            status['containerStatuses'] = [{'ready': pod.ready, 'lastState': {'terminated': {'message': pod.last_exit}}}]
        return {'metadata': metadata, 'spec': spec, 'status': status}
