"""Rules of the major upgrade, each of which the simulation has to miss."""
from simulation.loader import Mutation

THREE, ONE = {'members': 3, 'confirmDataDeletion': False}, {'members': 1}
STEPS, CLUSTER, VOLUME = 'upgrade_steps.py', 'upgrade_cluster.py', 'upgrade_volume.py'

SEEDS = 150
MUTATIONS = [
    Mutation('a failed check of a replica is ignored', CLUSTER, 'self.reported(name).startswith(CHECKED) and ', '',
             invariant='check', faults=('unfit',), props=THREE),
    Mutation('the record is written unconditionally', CLUSTER, ", resourceVersion=self.metadata['resourceVersion']", '',
             faults=('stall',), props=THREE),
    Mutation('an attempt outlasts a promotion', 'upgrade_record.py', "record['timeline'] != timeline_of(annotations)", 'False',
             faults=('old_pods',), props=THREE),
    Mutation('a replica is linked at another checkpoint', STEPS, "recovery') != record['checkpoint']", "recovery') == ''",
             seed=39, invariant='loss', faults=('kill',), props=THREE),
    Mutation('the last WAL is not archived', STEPS, 'self.servers.archive()', 'pass', invariant='archive'),
    Mutation('the old data is started after the new server', STEPS, 'self.volume.spoil()', 'pass',
             invariant='corruption', faults=('revert',), props=THREE),
    Mutation('a failed proof is ignored', STEPS, "self.failure = 'the new server has failed: %s' % error", 'pass',
             invariant='proof', faults=('error',), props=THREE),
    Mutation('no replica is awaited', STEPS, "set(cluster.replicas()) <= set(record['finished'])", 'True', invariant='proof', props=THREE),
    Mutation('the old timeline history is kept', STEPS, ', history=None', '', invariant='convergence', faults=('lag',), props=ONE),
    Mutation('the replicas wait for a lost primary', STEPS, "self.has_waited('primary')", 'False',
             invariant='outage', faults=('lost_node',), props=THREE),
    Mutation('a single member returns with spoiled data', STEPS, 'or bool(cluster.replicas())', 'or True',
             invariant='convergence', faults=('revert',), props=ONE),
    Mutation('the control file is not restored', VOLUME, "move(self.control.with_suffix('.old'), self.control)", 'pass',
             seed=28, invariant='convergence', faults=('kill',), props=ONE),
    Mutation('data is deleted without another primary', STEPS, 'not cluster.has_other_primary()', 'False',
             invariant='deletion', faults=('revert',), props=THREE, guards=('postgresql/upgrade_volume.py: move',)),
    Mutation('data is deleted without a confirmation', STEPS, 'cluster.confirmation()', 'None',
             invariant='confirmation', faults=('revert',), props={**THREE, 'confirmDataDeletion': True}),
    Mutation('a late revert replaces the pods', 'major_upgrade.py', ' or is_downgrade(want, record)', '',
             invariant='convergence', faults=('revert',), props=THREE),
]
