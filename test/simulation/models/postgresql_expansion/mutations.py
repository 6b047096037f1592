"""Rules of volume expansion, each of which the simulation has to miss."""
from simulation.loader import Mutation

AUTOMATIC = {'members': 3, 'size': 10, 'maxSize': 60}

SEEDS = 60
REGRESSIONS = (1996,)
MUTATIONS = [
    Mutation('a request has no precondition', 'volume_expansion.py', "{'resourceVersion': claim.version}", '{}',
             invariant='shrink', faults=('data_growth', 'manual_expansion'), props=AUTOMATIC),
    Mutation('a request ignores the maximum', 'expansion_plan.py', 'limits.maximum or 0))', '1 << 60))',
             invariant='maximum', faults=('data_growth',), props=AUTOMATIC),
    Mutation('the threshold is a share of the file system', 'expansion_plan.py', 'used >= THRESHOLD * claim.size',
             'used >= THRESHOLD * usage.total', invariant='waste', faults=('data_growth', 'slow_driver'), props=AUTOMATIC),
    Mutation('a new replica keeps the size of the template', 'expansion_plan.py', 'max(automatic, largest)', 'automatic',
             invariant='why', faults=('manual_expansion',), props=AUTOMATIC),
    Mutation('a rejection is not reported', 'volume_expansion.py', 'if volume in self.failures:', 'if False:',
             invariant='why', faults=('no_expansion', 'changed_props'), props=AUTOMATIC),
    Mutation('an unfinished expansion is not reported', 'expansion_plan.py', 'if claim.capacity < claim.requested:', 'if False:',
             invariant='why', faults=('slow_driver', 'changed_props'), props=AUTOMATIC),
]
