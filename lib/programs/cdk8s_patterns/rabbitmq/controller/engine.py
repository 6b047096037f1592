"""The controller's hooks for RabbitMQ: observes members, provisions definitions and accounts, and coordinates scale-downs.

Replication and the leader election of each queue don't depend on the controller.
"""
import contextlib
import time
from typing import Any, ContextManager, Dict, List, Optional, Tuple

from ...engine.controller.declaration import hosts, lacks_password, provisionable
from ...engine.controller.pods import claimed
from ...engine.controller.state import Pod
from ...engine.observation import poll
from . import bootstrap_permit, decision, earlier_claims, empty_port, forgotten, link, membership, provisioning, settings
from .broker_state import Cluster, Member, Node, Queue, Settings, Want
from .leaders import Leaders
from .management import LONG_SECONDS, Management
from .password_hash import matches
from .removal import Removals
from .replica_lag import ReplicaLag

ORDERS = 'orders'
PLUGINS = {'columns': 'name,running,enabled_plugins'}
COLUMNS = {'columns': 'name,running,being_drained', 'disable_stats': 'true'}
FEATURES = {'columns': 'name,state,stability'}
VERSION = {'columns': 'rabbitmq_version', 'disable_stats': 'true'}
QUEUES = {'columns': 'name,vhost,type,members,node,messages'}
REPLICAS = {'columns': 'name,vhost,members', 'disable_stats': 'true'}
# Interval for listing all queues outside of a scale-down. There can be many.
QUEUES_SECONDS = 60
# Between the attempts to delete the replicas of a stopped node. Other steps run in the meantime.
SHRINK_SECONDS = 20
FAILURES = (OSError, ValueError)
UNKNOWN: Tuple[Cluster, Settings] = (
    {'nodes': {}, 'queues': None, 'orders': None, 'features': [], 'versions': {}, 'streams': False, 'plugins_enabled': True,
     'removals': [], 'links': {'wrong': [], 'waits': []}, 'lacks_leader': False},
    {'denied_in_use': [], 'missing_plugins': {}, 'changed_source': None})


class Engine(decision.Decisions):
    STEPS = {
        'provision': 'can\'t provision virtual hosts and accounts', 'order': 'can\'t send commands to members',
        'enable': 'can\'t enable feature flags', 'remove': 'can\'t delete removed definitions',
        'link': 'can\'t configure upstreams and shovels', 'replace_volume': 'can\'t replace the outdated volume of %s',
        'grow': 'can\'t add queue replicas to %s', 'shrink': 'can\'t delete the queue replicas of the removed member %s',
        'permit_bootstrap': 'can\'t permit %s to start a new cluster',
    }
    # the data deletion of a removed member is confirmed before it is drained (decision.py)
    DELETES = {'remove': '%s', 'replace_volume': 'the outdated volume of %s, which the cluster has forgotten,'}
    # set by `observe`; steps run only after a member has responded
    want: Want
    management: Management

    def __init__(self, namespace: str) -> None:
        super().__init__(namespace)
        self.hosts: Dict[str, str] = {}
        self.removals = Removals()
        self.leaders, self.lag = Leaders(), ReplicaLag()
        self.plugins_enabled = self.keeps_lease = False
        # whether the cluster has no account yet
        self.is_new = False
        self.blocker: Optional[str] = None
        self.member_error: Optional[str] = None
        self.ready_since: Dict[str, float] = {}
        self.queues: Optional[List[Queue]] = None
        self.queues_seen: Optional[float] = None
        self.listed_nodes: Dict[str, Node] = {}
        self.outside_since: Dict[str, float] = {}
        self.shrunk_at: Dict[str, float] = {}
        self.terminating: List[str] = []

    def observe(self, want: Want, pods: Dict[str, Pod]) -> dict:
        self.want, self.hosts = want, hosts(want, pods)
        self.keep_lease()
        members = poll(lambda _, host: member_state(host), self.hosts)
        responding = sorted(name for name, found in members.items() if found)
        cluster, found = UNKNOWN
        if responding:
            try:
                cluster, found = self.observe_majority(responding, pods), self.observe_settings(pods)
                self.detect_missing(want)
            except FAILURES:
                cluster, found = UNKNOWN  # retried in the next reconcile loop
        self.blocker = decision.definitions_blocker(cluster, want['members'])
        empty = {name: Member(empty=True, serves=False) for name in empty_port.empty_members(pods, self.hosts) if name not in responding}
        outsiders = self.outsiders(pods, responding, cluster)
        return {'members': {**members, **empty}, 'leader': None, 'rejected': self.rejected_settings(pods, members), **cluster, **found,
                'replicated_elsewhere': membership.replicated_elsewhere(pods, cluster), 'lagging': self.lagging(cluster, pods),
                'may_lag': self.lag.is_undecided, 'other_claims': earlier_claims.observe(self.namespace, want, cluster, self.is_new),
                'shrunk': [name for name, at in self.shrunk_at.items() if time.monotonic() - at < SHRINK_SECONDS],
                'just_deleted': self.just_deleted(pods), 'failed_check': self.member_error or self.lag.error or self.leaders.error,
                'claim_uids': forgotten.claim_uids(self.namespace, [*outsiders, *(name for name in cluster['nodes'] if name not in pods)]),
                'bootstrap_obstacles': None if responding else bootstrap_permit.obstacles(self.namespace, want, pods, self.hosts),
                'outsiders': outsiders, 'kept_claims': [] if responding else self.kept_claims()}

    def observe_majority(self, responding: List[str], pods: Dict[str, Pod]) -> Cluster:
        """Chooses the member for this loop. One that is cut off from the others responds, but can't write. A damaged one can fail any request."""
        found = self.member_error = None
        for name in responding:
            self.management = Management(self.hosts[name])
            try:
                cluster = self.observe_cluster(pods)
            except FAILURES as error:
                self.member_error = 'the management API of %s fails: %s' % (name, error)
                continue
            found = self.management, cluster
            if membership.has_majority(cluster['nodes'], cluster):
                break
        if found is None:
            raise OSError('no member reports the state of the cluster')
        self.management, cluster = found
        return cluster

    def just_deleted(self, pods: Dict[str, Pod]) -> List[str]:
        before, self.terminating = self.terminating, [pod['uid'] for pod in pods.values() if pod['leaving']]
        return [uid for uid in self.terminating if uid not in before]

    def lagging(self, cluster: Cluster, pods: Dict[str, Pod]) -> Dict[str, str]:
        if cluster['queues'] is None:
            self.lag = ReplicaLag()
            return {}
        leaving = [name for name, pod in pods.items() if pod['leaving']]
        return {member(node): queue for node, queue in self.lag.check(self.management, cluster, leaving).items()}

    def outsiders(self, pods: Dict[str, Pod], responding: List[str], cluster: Cluster) -> List[str]:
        names = [name for name, pod in pods.items() if membership.has_majority(cluster['nodes'], cluster)
                 and name not in (*responding, *cluster['nodes']) and pod['node'] and not (pod['leaving'] or pod['stuck'])]
        now = time.monotonic()
        self.outside_since = {pods[name]['uid']: self.outside_since.get(pods[name]['uid'], now) for name in names}
        return sorted(name for name in names if now - self.outside_since[pods[name]['uid']] >= membership.JOIN_SECONDS)

    def kept_claims(self) -> List[str]:
        declared = ['data-' + name for name in self.want['members']]
        return sorted(claimed(self.namespace, [claim for claim in self.want['claims'] if claim not in declared]))

    def rejected_settings(self, pods: Dict[str, Pod], members: Dict[str, Optional[Member]]) -> Dict[str, Optional[str]]:
        """Only a member whose boot has failed falls back. An outdated pod has rejected settings that are no longer declared."""
        return {name: settings.rejected_by(Management(self.hosts[name])) for name, pod in pods.items()
                if pod.get('last_exit') and not pod['outdated'] and members.get(name)}

    def observe_cluster(self, pods: Dict[str, Pod]) -> Cluster:
        nodes = {member(node['name']): Node(node=node['name'], running=node['running'], drained=node.get('being_drained', False))
                 for node in self.management.get('nodes', COLUMNS)}
        # not by the declared members: the StatefulSet is scaled down before the controller gets its new configuration
        leave = any(name not in pods or pods[name]['leaving'] for name in [*pods, *nodes])
        if self.refresh_queues(leave or self.leaders.needs_check(), nodes):
            self.check_leaders(nodes)
        orders = self.management.get('global-parameters', ORDERS)
        features = self.management.get('feature-flags', FEATURES)
        # only needed after an upgrade
        versions = {name: version(host) for name, host in self.hosts.items()} if decision.features_to_enable(features) else {}
        members = [Management(self.hosts[name]) if node['running'] and name in self.hosts else None for name, node in nodes.items()]
        return {'nodes': nodes, 'queues': self.queues, 'orders': (orders and orders['value']) or {},
                'lacks_leader': self.leaders.are_missing,
                'features': features, 'versions': versions, 'removals': self.removals.observe(self.management, self.want['removed'], members),
                'plugins_enabled': self.has_plugins(), 'links': link.observe(self.management, self.want['virtualHosts']),
                'streams': any(queue['type'] == 'stream' for virtual_host in self.want['virtualHosts'] for queue in virtual_host['queues'])}

    def observe_settings(self, pods: Dict[str, Pod]) -> Settings:
        """Deprecated features matter only before a rolling update."""
        denied = self.want['deniedFeatures'] if any(pod['outdated'] for pod in pods.values()) else []
        missing = settings.missing_plugins(self.management, self.want['plugins']) if self.want['plugins'] else {}
        now = time.monotonic()
        self.ready_since = {name: self.ready_since.get(name, now) for name, pod in pods.items() if pod['ready'] and not pod['leaving']}
        started = [name for name, since in self.ready_since.items() if now - since >= settings.STATISTICS_DELAY_SECONDS]
        return {'denied_in_use': settings.denied_features_in_use(self.management, denied) if denied else [],
                'missing_plugins': {member(node): plugins for node, plugins in missing.items() if member(node) in started},
                'changed_source': self.changed_source()}

    def keep_lease(self) -> None:
        if self.want.get('usesBackups') and not self.keeps_lease:
            from ..backup import restore  # shipped only with `backup` or `restoreFrom`
            restore.keep_lease()
            self.keeps_lease = True

    def changed_source(self) -> Optional[str]:
        if not self.want.get('usesBackups'):
            return None
        from ..backup import restore  # shipped only with `backup` or `restoreFrom`
        return restore.changed_source(self.management)

    def has_plugins(self) -> bool:
        """Whether all running members have the required plugins. Older pods get them in the rolling update."""
        wanted = set(self.want['plugins'])
        self.plugins_enabled = self.plugins_enabled or not wanted or all(
            wanted <= set(node.get('enabled_plugins', [])) for node in self.management.get('nodes', PLUGINS) if node['running'])
        return self.plugins_enabled

    def refresh_queues(self, is_urgent: bool, nodes: Dict[str, Node]) -> bool:
        """Lists the queues periodically, when the nodes change, and in each loop while a member lacks a replica.

        Returns whether the list is new.
        """
        now = time.monotonic()
        replicated = [queue for queue in self.queues or [] if queue['type'] in ('quorum', 'stream')]
        lacks_replica = any(name not in queue['members'] for queue in replicated for name in nodes)
        changes = is_urgent or lacks_replica or nodes != self.listed_nodes
        if changes or self.queues_seen is None or now - self.queues_seen >= QUEUES_SECONDS:
            self.queues, self.queues_seen, self.listed_nodes = self.all_queues(), now, nodes
            return True
        return False

    def check_leaders(self, nodes: Dict[str, Node]) -> None:
        were_missing = self.leaders.are_missing
        self.leaders.check(self.queues or [], nodes, self.hosts, [name for name in nodes if name not in self.want['members']])
        if were_missing and not self.leaders.are_missing:
            self.provisioned = None  # a declared queue may have been deleted for it

    def all_queues(self) -> List[Queue]:
        """The statistics of a stream can be those of an earlier leader, so its members are from the metadata, if the server lists them."""
        queues = self.management.get('queues', QUEUES)
        if any(queue['type'] == 'stream' for queue in queues):
            members = {(queue['vhost'], queue['name']): queue.get('members') for queue in self.management.get('queues', REPLICAS)}
            for queue in queues:
                queue['members'] = members.get((queue['vhost'], queue['name'])) or queue.get('members')
        return [{'name': queue['name'], 'vhost': queue['vhost'], 'type': queue['type'], 'messages': queue.get('messages'),
                 'members': [member(node) for node in queue.get('members') or [queue.get('node', '')]]}
                for queue in queues]

    def detect_missing(self, want: Want) -> None:
        """Triggers provisioning if a user or virtual host is missing, or a password differs.

        Other definitions aren't checked, because there can be many.
        """
        users = {user['name']: user.get('password_hash') for user in self.management.get('users')}
        virtual_hosts = {virtual_host['name'] for virtual_host in self.management.get('vhosts', {'columns': 'name', 'disable_stats': 'true'})}
        accounts = {account['owner'] for account in provisionable(want)}
        self.is_new = bool(want['databases']) and set(users) <= {'administrator'}
        if not (accounts <= set(users) and {one['name'] for one in want['virtualHosts']} <= virtual_hosts):
            self.provisioned = None
        if self.provisioned == want['digest'] and lacks_password(want, users, matches):
            self.provisioned = None

    def provision(self, want: Want) -> None:
        accounts = [{**account, **want['accounts'][account['owner']]} for account in provisionable(want)]
        with self.around_provisioning(want):
            declared = [account['owner'] for account in want['databases']]
            provisioning.provision(self.management, accounts, want['virtualHosts'], declared, self.blocker)

    def around_provisioning(self, want: Want) -> ContextManager:
        if not want.get('usesBackups'):
            return contextlib.nullcontext()
        from ..backup import restore  # shipped only with `backup` or `restoreFrom`
        return restore.around_provisioning(self.management, len(want['members']))

    def act(self, step: str, argument: Any) -> None:
        if step == 'order':
            self.management.put(('global-parameters', ORDERS), {'name': ORDERS, 'value': argument})
        elif step == 'permit_bootstrap':
            bootstrap_permit.permit(self.hosts[argument])
        elif step == 'enable':
            for feature in argument:
                self.management.put(('feature-flags', feature, 'enable'), {}, LONG_SECONDS)
        elif step == 'link':
            link.set_all(self.management, self.want['virtualHosts'], argument)
        elif step == 'remove':
            for path in argument['paths']:
                self.management.delete(*path)
            self.removals.deleted.add(argument['what'])
        elif step == 'replace_volume':
            forgotten.replace_volume(self.namespace, **argument)
        elif step == 'grow':
            self.management.post(('queues', 'quorum', 'replicas', 'on', self.node(argument), 'grow'),
                                 {'strategy': 'all', 'vhost_pattern': '.*', 'queue_pattern': '.*'})
        elif step == 'shrink':
            self.shrunk_at[argument] = time.monotonic()
            self.management.delete('queues', 'quorum', 'replicas', 'on', self.node(argument), 'shrink')

    def node(self, name: str) -> str:
        return 'rabbit@' + hosts(self.want, [name])[name]


def member_state(host: str) -> Optional[Member]:
    """Returns the state of a member, or None if it doesn't respond."""
    try:
        Management(host).get('health', 'checks', 'is-in-service')
        return {'empty': False, 'serves': True}
    except OSError as error:
        # 503: running, but not in service
        return {'empty': False, 'serves': False} if getattr(error, 'code', None) == 503 else None


def version(host: str) -> Optional[str]:
    """Returns the RabbitMQ version of a member, or None."""
    try:
        return Management(host).get('overview', VERSION)['rabbitmq_version']
    except FAILURES:
        return None


def member(node: str) -> str:
    return node.partition('@')[2].partition('.')[0]
