"""The state that the controller may observe, and what may be declared: a healthy cluster of which each test changes the relevant part."""
from cdk8s_patterns.engine.controller import order
from cdk8s_patterns.postgresql.controller import engine

NAME = 'orders'
CONFIG = {'ttl': 20, 'member_slots_ttl': 1800, 'synchronous_mode': 'quorum', 'synchronous_mode_strict': True, 'synchronous_node_count': 1,
          'maximum_lag_on_failover': 2 ** 53 - 1,
          'postgresql': {'use_slots': True, 'parameters': {'max_connections': '100', 'wal_level': 'replica'}},
          'cdk8s_patterns': {'managed': {'parameters': ['max_connections', 'wal_level'], 'slots': []}}}
# The engine's part of the declaration, without optional features.
OPTIONS = {'rewinder': 'rewinder', 'replicator': 'replicator', 'parameters': {}, 'extensions': [], 'logicalSlots': [], 'synchronizesSlots': False,
           'initdb': {}, 'major': 17}


def member(**changes):
    """A standby that neither receives nor replays WAL, without a primary."""
    return dict({'role': 'replica', 'state': 'running', 'pending_restart': False, 'unlocked': True, 'empty': False, 'system': '7', 'timeline': 5,
                 'position': 200, 'replayed': 200, 'idle': True, 'stays_empty': False, 'rejecting': False, 'failed': 0, 'rejected': {}}, **changes)


LEADER = member(role='leader', unlocked=False, idle=False)
REPLICA = member(state='streaming', unlocked=False, idle=False)
STARTING = member(state='starting', position=None, replayed=None, idle=False)
EMPTY = member(state='stopped', empty=True, system=None, timeline=None, position=None, replayed=None, idle=False)


def member_name(number):
    return '%s-%d' % (NAME, number)


def want(members=3, config=CONFIG):
    return {'name': NAME, 'members': [member_name(i) for i in range(members)], 'config': config, 'digest': 'abc',
            'databases': [{'name': 'shop', 'owner': 'shop', 'waits': False}], 'unfit': [], **OPTIONS}


def pod(outdated=False, ready=True, leaving=False, unschedulable=None, pending=False, own_node=True, node='node', claim=None, stuck=None,
        finalizers=()):
    return {'uid': 'u', 'outdated': outdated, 'ready': ready, 'leaving': leaving, 'unschedulable': unschedulable, 'pending': pending,
            'own_node': own_node, 'node': node, 'claim': claim, 'stuck': stuck, 'finalizers': list(finalizers)}


def seen(pods, members, **changes):
    """A cluster with these pods and members, by ordinal. Nothing is left to do except for `changes`."""
    members = {member_name(i): member for i, member in members.items()}
    leader = next((name for name, member in members.items() if member and member['role'] == 'leader'), None)
    return dict({
        'statefulset': {'name': NAME, 'namespace': 'shop'}, 'settled': True, 'paused': False, 'provisioned': 'abc', 'config': CONFIG,
        'pods': {member_name(i): {**state, 'role': 'primary' if member_name(i) == leader else 'replica'} for i, state in pods.items()},
        'members': members, 'leader': leader,
        'sync': {'leader': leader, 'standbys': sorted(name for name in members if name != leader), 'quorum': 1},
        'receivers': sorted(members), 'streaming': sorted(name for name in members if name != leader),
        'slots': [name.replace('-', '_') for name in members if name != leader], 'unrecoverable': {}, 'failing': {}, 'forked': [],
        'uncompared': None, 'overridden': [], 'advanced': [], 'copied': None, 'archive_backlogs': {}, 'replay_age': 0,
        'announced': None, 'last_primary': None, 'last_timeline': 1,
        'retained': None, 'query_errors': {}, 'upgrade': {'phase': ''}, 'major': 17,
        'mark': None, 'claims': {}, 'gone': {}, 'refused': {}, 'sql_error': None, 'damaged': None,
        'databases': ['shop'], 'initdb': {}, 'missing_locale': False, 'wal_level': 'replica', 'logical': {}, 'slot_errors': {}, 'archive': None,
    }, **changes)


def cluster(leader=0, members=3, outdated=(), broken=(), **changes):
    """A cluster where only the named pods have a problem."""
    standby = {i: STARTING if i in broken else REPLICA for i in range(members)}
    return seen({i: pod(i in outdated, i not in broken) for i in range(members)},
                {i: LEADER if i == leader else standby[i] for i in range(members)}, **changes)


def without_leader(*members, sync=None, **changes):
    """A cluster without a primary: the status of each member, in order, and the last sync state, which orders-0 recorded as primary."""
    standbys = [member_name(i) for i in range(1, len(members))]
    return seen({i: pod(ready=bool(member)) for i, member in enumerate(members)}, dict(enumerate(members)),
                **dict({'sync': sync or {'leader': member_name(0), 'standbys': standbys, 'quorum': len(members) // 2}}, **changes))


def decide(declared, found):
    """The next step for a PostgreSQL cluster."""
    hooks = engine.Engine('ns')
    return order.decide(hooks, declared, found, hooks.problems(declared, found))
