"""Safety rules of the shared programs and of PostgreSQL's, each of which the simulation has to miss."""
from simulation.loader import Mutation

OUTAGE = ('standbys_then_primary', 'standbys_then_primary', 'partition', 'node_down')
THREE = {'members': 3, 'durability': 'zero-loss', 'confirmDataDeletion': False}

MUTATIONS = [
    Mutation('a failover ignores members that do not respond', 'failover.py', "    if not absent:\n", "    if answers(want, seen):\n",
             invariant='promotion', faults=OUTAGE, props=THREE),
    Mutation('a failover ignores empty members', 'failover.py', 'if name in members}', "if name in members and not members[name]['empty']}",
             invariant='promotion', faults=('standbys_then_primary', 'standbys_then_primary', 'emptied_volume'), props=THREE),
    Mutation('a failover ignores the durability', 'failover.py', 'not_paused, synchronous, ', 'not_paused, ',
             invariant='promotion', faults=OUTAGE, props={**THREE, 'durability': 'available'}),
    Mutation('a failover ignores the position', 'failover.py', "-(members[name]['position'] or 0), name)", 'name)',
             invariant='promotion', faults=('standbys_then_primary',), props=THREE),
    Mutation('a bootstrap ignores members that do not respond', 'engine.py',
             "all(member and member['empty'] and member['state'] == 'stopped' and member['unlocked'] for",
             "all(not member or (member['empty'] and member['state'] == 'stopped' and member['unlocked']) for",
             invariant='bootstrap', faults=('power_failure', 'lost_claim', 'lost_claim'), props=THREE),
    Mutation('a bootstrap ignores the claims of removed members', 'bootstrap.py', 'if others:', 'if False:',
             invariant='bootstrap', faults=('changed_props', 'changed_props', 'all_claims_lost'), props={**THREE, 'members': 5}),
    Mutation('a deleted sync state is not restored', 'state_restore.py', "again['sync'] = {'leader': UNKNOWN_PRIMARY, 'quorum': '0'}", 'pass',
             invariant='promotion', faults=('deleted_state', 'node_down', 'partition'), props=THREE),
    Mutation('the preStop hook hands over to any standby', 'shutdown.py', ' if positions(answers[name])[1] >= end]', ']',
             invariant='promotion', faults=('force_delete',), props=THREE),
    Mutation('a loop that fails reports nothing', 'controller.py', 'self.status.waiting(self.pods.statefulset_for_report(self.name), message)',
             'pass', invariant='why', faults=('refused_calls', 'node_down'), props=THREE),
    Mutation('an Event that fails is not repeated', 'status_report.py', 'if self.unsent:', 'if changes:',
             invariant='why', faults=('node_down',), props=THREE),
]
