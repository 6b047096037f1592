"""Safety rules of Valkey's agent."""
from simulation.loader import Mutation

THREE = {'members': 3, 'purpose': 'data'}
CACHE = {**THREE, 'purpose': 'cache'}
SWITCHOVER = '''local.server.call('CONFIG', 'SET', 'bind', '127.0.0.1')
            local.server.disconnect(local.desired.config['accounts'])
            self.sentinel.call('SENTINEL', 'FAILOVER', self.sentinel.group, 'COORDINATED')'''

SEEDS = 60
REGRESSIONS = (436, 1258, 1816, 1866, 2058, 3000, 3421)
MUTATIONS = [
    Mutation('a primary starts at once, also if it is empty', 'start_rule.py',
             "    if primary != me['name']:\n        return FOLLOW, primary\n",
             "    if primary != me['name']:\n        return FOLLOW, primary\n    return RESUME, primary\n",
             invariant='bootstrap', faults=('emptied_volume',), props=THREE),
    Mutation('a primary starts with older data than a replica', 'start_rule.py', "if is_newer(one['position'], self.me['position'])]", 'if False]',
             seed=30, faults=('old_snapshot', 'old_snapshot', 'power_failure'), props=THREE),
    Mutation('a primary starts although members do not respond', 'start_rule.py', 'if not has_quorum(group):', 'if False:',
             seed=7, faults=('emptied_volume', 'power_failure', 'partition'), props=THREE),
    Mutation('a replica can be promoted before it is in sync', 'upkeep.py',
             'promotable = self.was_in_sync and not is_expired', 'promotable = True',
             seed=7, faults=('emptied_volume', 'power_failure'), props=THREE),
    Mutation('a replica with older data volunteers', 'start_rule.py', "if newest != me['name']:", 'if False:',
             seed=55, faults=('emptied_volume', 'old_snapshot', 'power_failure'), props=THREE),
    Mutation('a primary without replicas accepts writes', 'server.py', 'return members // 2 if', 'return 0 if',
             faults=('partition',), props=THREE),
    Mutation('a switchover does not pause writes', 'member.py', SWITCHOVER,
             "self.sentinel.call('SENTINEL', 'FAILOVER', self.sentinel.group)",
             invariant='switchover', faults=('drain', 'new_revision'), props=THREE),
    Mutation('Sentinel remembers removed members', 'sentinel.py', 'if removed and not', 'if False and not',
             seed=3, faults=('changed_props',), props={**THREE, 'members': 5}),
    Mutation('an epoch that Sentinel saves late counts as a failover', 'upkeep.py',
             "if primary and primary['view']['primary'] ==", "if False and primary['view']['primary'] ==",
             seed=1, invariant='switchover', faults=('drain',), props=CACHE),
    Mutation('an interrupted switchover is not announced', 'member.py', 'self.announce(epoch)', 'pass',
             seed=1, faults=('drain',), props=CACHE),
    Mutation('a cache starts empty without waiting for silent members', 'start_rule.py', 'and unknown and', 'and False and',
             seed=11, invariant='bootstrap', faults=('crash', 'killed_agent', 'frozen_server'), props=CACHE),
    Mutation('a scale-down needs no majority of the old members', 'membership.py', 'return not group.persistent or', 'return True or',
             faults=('shrink_to_old_primary',), props=THREE),
    Mutation('a scale-down lowers the quorum at once', 'sentinel.py', "desired.config['name'], voters", "desired.config['name'], desired.names",
             seed=1, faults=('shrink_to_cut_replica',), props=THREE),
    Mutation('a scale-down outranks the elections of the remaining members', 'upkeep.py',
             'self.record.update(members=declared)', 'self.begin_epoch(members=declared)',
             seed=5, faults=('cut_after_shrink',), props={**THREE, 'members': 5}),
    Mutation('a replica can be promoted before the primary counts it', 'upkeep.py', "self.record.content['counted'] or", 'True or',
             faults=('grow_without_agent',), props={**THREE, 'members': 1}),
    Mutation('an added member follows a primary that does not know of it', 'start_rule.py', 'if group.persistent and is_unknown_to',
             'if False and is_unknown_to', faults=('grow_around_cut_primary',), props=THREE),
    Mutation('an old primary ignores a successor whose address it does not know', 'upkeep.py', 'if state and state.epoch >',
             'if False and state.epoch >', faults=('return_with_new_addresses',), props=THREE),
    Mutation('a replica records no position without the agent of the primary', 'upkeep.py', 'away >= DETACHED_SECONDS', 'False',
             faults=('rollback_without_agent',), props=THREE),
    Mutation('a primary forgets that a silent member has newer data', 'start_rule.py', 'if were_newer:', 'if False:',
             faults=('rollback_with_stale_replica',), props=THREE),
    Mutation('an empty member starts before it has looked for claims', 'upkeep.py',
             'if needs_claims or self.desired.missing == UNREAD:', 'if False:',
             seed=13, invariant='bootstrap', faults=('changed_props', 'emptied_volume'), props=THREE),
]
