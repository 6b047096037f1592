import { list } from './cluster';
import { uncordon } from './faults';
import { removePolicy } from './policy';
import { discardApp, prepareApp } from './shared-app';

/** Undoes what a scenario that failed or timed out can leave outside of its namespaces. */
async function repairCluster(): Promise<void> {
  const schedulable = process.env.E2E_SCHEDULABLE_NODES!.split(',');
  for (const { metadata: { name }, spec } of await list('nodes')) {
    if (spec.unschedulable && schedulable.includes(name)) await uncordon(name);
  }
  await removePolicy();
}

beforeAll(async () => {
  if (process.env.E2E_AFTER_FAILURE) {
    await repairCluster();
    await discardApp();
  }
  await prepareApp();
});
