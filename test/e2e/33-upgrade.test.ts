// @engines main postgresql-17
// @level round
import { apply, get, list, resetNamespaces, sleep } from './helpers/cluster';
import { engine, memberPods, restore, rollout } from './helpers/engine';
import { Ledger } from './helpers/ledger';
import { PREVIOUS, namesIn, persistentObjects, synthPrevious } from './helpers/previous-version';
import { gaps, print, scenario, scenarioWhere } from './helpers/scenario';
import { withOwnApp } from './helpers/shared-app';
import { switchoverCount } from './helpers/switchovers';
import { startManifests } from './helpers/start-app';
import { expectUpdated, update } from './helpers/update';

const { update: pause } = engine.pauses;
const CONTROLLER = `${engine.cluster}-controller`;
/** Several reconcile loops of the controller. */
const OBSERVED_SECONDS = 15;

/** The manual publishes this one pause, because it is all that the run before a release measures. */
const labelOf = (release: string): string => release === PREVIOUS.at(-1) ? 'from the last release' : `from ${release}`;

withOwnApp();

describe('an upgrade of the library', () => {
  // afterwards the app has the current version
  PREVIOUS.forEach((previous) => scenario(`from ${previous}, under load, fails no hook, loses no row, and keeps names, claims, Secrets and selectors`, async () => {
    const [before, now] = [synthPrevious(previous), engine.synth({})];
    expect(namesIn(now)).toEqual(expect.arrayContaining(namesIn(before)));
    await resetNamespaces();
    await startManifests(before);
    const had = await persistentObjects();
    const ledger = await Ledger.open({ patient: true });
    try {
      const found = await update(ledger, labelOf(previous), now, async () => true);
      for (const name of engine.deployments) await rollout(name);
      if (now.includes(CONTROLLER)) await rollout(CONTROLLER);
      const failedHooks = await list('events', '', '--field-selector=reason=FailedPreStopHook');
      const { seconds, replacedMembers, switchovers, gap, rows } = found;
      print(33, `from ${previous}: ${replacedMembers} members replaced in ${seconds.toFixed(0)} s, switchovers ${switchoverCount(switchovers)}, failed hooks ${failedHooks.length}, `
        + `through the Service ${gaps([gap.service], pause)}, by member names ${gaps([gap.members], pause)}, acked ${rows.acked}, lost ${rows.lost}`);
      expectUpdated(found);
      expect(failedHooks).toEqual([]);
      // new objects are allowed
      expect(await persistentObjects()).toMatchObject(had);
    } finally {
      await ledger.close();
    }
  }));

  scenarioWhere(engine.synth({}).includes(CONTROLLER), 'the engine has no controller', 'that changes only the preStop hook restarts no member', async () => {
    const running = async () => (await memberPods()).map(({ metadata }) => [metadata.uid, metadata.deletionTimestamp]);
    const revision = async () => (await get(`statefulset/${engine.cluster}`)).status.updateRevision;
    const [pods, before] = [await running(), await revision()];
    // such a change renames its ConfigMap: see test/analysis/updates/programs.test.ts
    await apply(engine.synth({}).replace(/(-member-python-programs-d\w{9}|-member-programs-d\w{9})-d\w{9}/g, '$1-d000000000'));
    await rollout(CONTROLLER);
    await sleep(OBSERVED_SECONDS);
    expect(await revision()).not.toBe(before);
    expect(await running()).toEqual(pods);
    await restore();
  });
});
