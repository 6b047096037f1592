"""Rules of the import, each of which the simulation has to miss."""
from simulation.loader import Mutation

FOLLOWING, OFFLINE = {'offline': False}, {'offline': True}
DECISION, STEPS = 'import_decision.py', 'database_import.py'

SEEDS = 500
MUTATIONS = [
    Mutation('writes are stopped without cutOver', DECISION, 'may_stop = now.cut_over and', 'may_stop =', invariant='outage'),
    Mutation('the database is opened without the seal', DECISION, "equal', 'seal')", "equal', 'open')", invariant='two writers'),
    Mutation('the tables are not compared', STEPS, "self.comparison.finish(claim['attempt'])", '[]',
             invariant='loss', faults=('lossy_failover',), props=FOLLOWING),
    Mutation('the schema is not compared', STEPS, 'if self.check_schema(target, staging):', 'if True:',
             invariant='loss', faults=('migration',), props=FOLLOWING),
    Mutation('a comparison outlasts its fence', DECISION, " == [claim['fence'], target['server']]", ' is not None',
             invariant='loss', faults=('changed_props',), props=FOLLOWING),
    Mutation('an offline copy outlasts its fence', DECISION, "staging['copied_at'] != claim['fence']", 'False',
             invariant='loss', faults=('changed_props',), props=OFFLINE),
    Mutation('the last changes are not awaited', DECISION, "slot['confirmed'] < claim['fence']", 'False',
             invariant='convergence', faults=('lag',), props=FOLLOWING),
    Mutation('the slot is left behind', STEPS, 'self.source.unpublish()\n        self.transfer.reset_keys', 'self.transfer.reset_keys',
             invariant='slot'),
]
