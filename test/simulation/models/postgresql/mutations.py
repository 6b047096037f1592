"""Safety rules of the shared programs and of PostgreSQL's, each of which the simulation has to miss."""
from simulation.loader import Mutation

OUTAGE = ('standbys_then_primary', 'standbys_then_primary', 'partition', 'node_down')
THREE = {'members': 3, 'durability': 'zero-loss', 'confirmDataDeletion': False}

SEEDS = 300
REGRESSIONS = (584, 1143, 2798, 10748, 17537, 66585, 201952, 203253, 207483)
MUTATIONS = [
    Mutation('a failover ignores members that do not respond', 'failover.py', "    if not absent:\n", "    if answers(want, seen):\n",
             seed=21, invariant='promotion', faults=OUTAGE, props=THREE),
    Mutation('a failover ignores the durability', 'failover.py', 'not_paused, synchronous, ', 'not_paused, ',
             seed=73, invariant='promotion', faults=OUTAGE, props={**THREE, 'durability': 'available'}),
    Mutation('a failover ignores the position', 'failover.py', "'failover', most_up_to_date(", "'failover', min(",
             seed=44, invariant='promotion', faults=('standbys_then_primary',), props=THREE),
    Mutation('a failover ignores members that the controller has not seen', 'engine.py', ', *self.store().known_members()', '',
             seed=7, invariant='promotion', faults=('unobserved_members',), props=THREE),
    Mutation('a bootstrap ignores the claims of removed members', 'bootstrap.py', 'if others:', 'if False:',
             seed=10, invariant='bootstrap', faults=('changed_props', 'changed_props', 'all_claims_lost'), props={**THREE, 'members': 5}),
    Mutation('a deleted sync state is not restored', 'state_restore.py', "again['sync'] = {'leader': UNKNOWN_PRIMARY, 'quorum': '0'}", 'pass',
             seed=17, invariant='promotion', faults=('deleted_state', 'node_down', 'partition'), props=THREE),
    Mutation('an empty member ignores the other claims', 'other_volumes.py', 'if not unknown:', 'if True:',
             invariant='bootstrap', faults=('deleted_state', 'lost_claim'), props=THREE),
    Mutation('the member with data is moved instead of the empty one', 'placement.py',
             "return 'free_node', empty[-1]", "return 'free_node', name",
             seed=32, invariant='last copy', faults=('lost_claim', 'lost_claim', 'delete_all_pods'), props=THREE),
    Mutation('the preStop hook switches over to any standby', 'shutdown.py', ' if positions(answers[name])[1] >= end]', ']',
             seed=192, invariant='promotion', faults=('forced_scale_down', 'server_crash'), props={**THREE, 'members': 5}),
    Mutation('a loop that fails reports nothing', 'controller.py', 'self.status.waiting(self.pods.statefulset_for_report(self.name), message)',
             'pass', invariant='why', faults=('refused_calls', 'node_down'), props=THREE),
]
