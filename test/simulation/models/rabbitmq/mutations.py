"""The safety rules of RabbitMQ's controller that the simulation has to miss."""
from simulation.loader import Mutation

SEEDS = 200
# They have failed: an outdated number of members, a queue without a leader (3), and an occupied node (4).
REGRESSIONS = (1321, 893, 951, 1197, 653, 1247, 1355, 1620,
               # empty replicas elect a leader (5), and a volume is lost in an interrupted scale-down (2)
               5746, 7673, 9665, 16226, 17257, 1698, 4365)

MUTATIONS = [
    Mutation('a member leaves with the only replica of a queue', 'decision.py',
             'has_replicas(name, seen) or unreplicated_queues(name, seen) else', 'has_replicas(name, seen) else',
             invariant='last copy', faults=('classic_queue', 'scaling'), props={'members': 5}),
    # mostly harmless faults, so that a scale-down has time to finish
    Mutation('a member leaves with its streams', 'decision.py', '        return SHED\n', '        pass\n',
             faults=('scaling', *['client_password'] * 5), props={'members': 3, 'stream': True}),
    Mutation('a node is forgotten with the only replica of a queue', 'decision.py',
             'lost and not forget_blocker(seen)', 'lost',
             seed=211, invariant='last copy', faults=('classic_queue', 'scaling', 'crash'), props={'members': 5}),
    Mutation('a node is forgotten while a queue has its replica', 'decision.py', ' or needed_vote(name, seen))', ')',
             seed=83, invariant='vote', faults=('scaling', 'crash', 'force_delete', 'slow_member'), props={'members': 5}),
    Mutation('a member leaves while another runs without a pod', 'membership.py',
             "and name not in seen['pods']]", "and name not in seen['pods'] and not running(name, seen)]",
             invariant='vote', faults=('forced_scale_down',), props={'members': 3}),
    Mutation('the hook of a force-deleted member keeps waiting', 'decision.py', '**release_orphans(seen), ', '',
             invariant='vote', faults=('forced_scale_down',), props={'members': 3}),
    Mutation('a scale-down is taken for a restart', 'decision.py', "uid not in seen['just_deleted']", 'True',
             invariant='vote', faults=('forced_scale_down',), props={'members': 3}),
    Mutation('a removed queue is deleted with messages', 'removal.py', "statistics['messages'] > 0", 'False',
             seed=35, invariant='last copy', faults=('removal',), props={'members': 1, 'old': 'declared'}),
    Mutation('an empty replica is not reported', 'decision.py', ' or lagging(seen)', '',
             invariant='why', faults=('long_copy',), props={'members': 3}),
]
