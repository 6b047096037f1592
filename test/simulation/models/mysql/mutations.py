"""Safety rules of MySQL's programs."""
from simulation.loader import Mutation

# The members' programs make a history slower than those of other engines.
SEEDS = 100
REGRESSIONS = (887, 1301, 1930, 2405)
MUTATIONS = [
    Mutation('the member with all transactions restarts the group', 'healing.py',
             'candidates = [name for name in up_to_date if', 'candidates = [name for name in with_data if',
             invariant='rollback'),
    Mutation('a restart waits for every member', 'healing.py',
             "unresponsive = sorted(name for name, status in statuses.items() if status is None)",
             "statuses, unresponsive, marker = {name: one for name, one in statuses.items() if one}, [], None",
             script='restart_without_the_newest_members', invariant='rollback'),
    Mutation('a lost volume needs a decision', 'healing.py', 'lost = missing(statuses, marker)', 'lost = []',
             seed=66, invariant='rollback'),
    Mutation('removed members may have data', 'peers.py', 'if find(path + str(number))]', 'if False]',
             seed=1930, invariant='bootstrap'),
    Mutation('only one member restarts the group', 'healing.py',
             "first = marker['restarts'] if marker and marker.get('restarts') in candidates else candidates[0]",
             'first = me if me in candidates else candidates[0]', invariant='two groups'),
]
