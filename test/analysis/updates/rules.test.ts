import { readFileSync } from 'fs';
import { join } from 'path';
import * as fc from 'fast-check';
import { InputError, parseManifests } from '../../../lib/cli';
import { KubeObject } from '../../../lib/analysis/objects';
import { LAST_APPLIED, RULES, UpdateOptions, analyzeUpdate } from '../../../lib/analysis/updates';
import { runs } from '../../sweep';
import { UPDATES as APPLICABLE } from './cases/all';
import { NEIGHBOURS } from './cases/neighbours';
import { CLAIM, MAIN, SIZE, claim, deployment, edit, labelled, statefulSet } from './cases/objects';
import { TERMINATING_CLAIMS } from './cases/terminating-claims';

const UPDATES = [...APPLICABLE, ...TERMINATING_CLAIMS, ...NEIGHBOURS];

const verdict = (before: KubeObject[], after: KubeObject[], options?: UpdateOptions) =>
  analyzeUpdate(before, after, options).findings.map(({ severity, rule }) => `${severity} ${rule}`).sort();

describe('an update has exactly its findings, with solutions', () => {
  test.each(UPDATES)('%s', (_, before, after, expected) => {
    const [inputs, named] = [JSON.stringify([before, after]), before.filter(({ metadata }) => metadata.name)];

    expect(verdict(before, after)).toEqual([...expected].sort());
    expect(analyzeUpdate(before, after).findings.filter(({ severity, solution }) => severity !== 'note' && !solution)).toEqual([]);
    expect(analyzeUpdate(named, [...named].reverse())).toEqual({ findings: [], objects: [] });
    expect(JSON.stringify([before, after])).toBe(inputs);
  });

  test.each(Object.entries(RULES))('the rule %s has a case and a row in the docs', (rule, { severity }) => {
    expect(UPDATES.flatMap(([, , , findings]) => findings)).toContain(`${severity} ${rule}`);
    expect(readFileSync(join(__dirname, '../../../docs/reference/diff.md'), 'utf8')).toContain(`| \`${rule}\` | ${severity} |`);
  });

  test('a server-side apply rejects Recreate after the default strategy', () => {
    expect(verdict(...edit(deployment, {}, { 'spec.strategy.type': 'Recreate' }), { serverSide: true })).toEqual(['error invalid-update']);
  });

  test('any value in any field gives a result or an input error', async () => {
    const places = (value: any): [any, string][] => Object.keys(typeof value === 'object' ? value ?? {} : {}).flatMap((key) => [[value, key], ...places(value[key])] as any);
    const values = fc.constantFrom<unknown>(null, undefined, '', 'a', 'constructor', -1, 1e12, true, [], {}, [null], ['a'], [{}]);
    await fc.assert(fc.property(fc.constantFrom(...UPDATES), fc.nat(), values, ([, before, after], position, value) => {
      const sides = JSON.parse(JSON.stringify([before, after]));
      const all = sides.flatMap(places);
      const [parent, key] = all[position % all.length];
      parent[key] = value;
      try {
        const [old, next] = sides.map((side: unknown) => parseManifests([{ path: 'a', content: Buffer.from(JSON.stringify(side)), inFolder: false }], () => {}).objects);
        analyzeUpdate(old, next);
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
      }
    }), { seed: 1, numRuns: runs(1000) });
  });
});

describe('the commands of a solution keep the pods of a StatefulSet', () => {
  const ORPHAN = 'kubectl -n shop delete statefulset/my-app --cascade=orphan';

  test.each([
    [{ [`${CLAIM}.${SIZE}`]: '20Gi' }, ['kubectl -n shop patch pvc/data-my-app-0 -p \'{"spec":{"resources":{"requests":{"storage":"20Gi"}}}}\'', ORPHAN]],
    [labelled({ app: '$(x)\'' }), [ORPHAN, 'kubectl -n shop label --overwrite pod/my-app-0 \'app=$(x)\'\\\'\'\'']],
  ])('%j', (fields, commands) => {
    expect(analyzeUpdate(...edit(statefulSet, { 'spec.replicas': 1 }, fields), { namespace: 'shop' }).findings[0].commands).toEqual(commands);
  });
});

describe('objects from a cluster', () => {
  const recorded = (manifest: KubeObject) => ({ 'metadata.uid': '1', 'metadata.annotations': { [LAST_APPLIED]: JSON.stringify(manifest) } });
  const ENV = { [`${MAIN}.env`]: [{ name: 'A', value: 'a' }] };
  const owner = (manager: string) => ({
    'metadata.uid': '1',
    'metadata.managedFields': [{ manager, operation: 'Update', fieldsV1: { 'f:spec': { 'f:template': { 'f:spec': { 'f:containers': { 'k:{"name":"main"}': { 'f:name': {}, 'f:env': {} } } } } } } }],
  });

  test.each([
    ['keep fields that the manifest never had', deployment({ ...recorded(deployment()), ...ENV }), deployment(), []],
    ['lose fields that leave the manifest', deployment({ ...recorded(deployment(ENV)), ...ENV }), deployment(), ['note restart']],
    ['lose fields that Helm has set', deployment({ ...owner('helm'), ...ENV }), deployment(), ['note restart']],
    ['keep fields of other managers', deployment({ ...owner('kubectl-set'), ...ENV }), deployment(), []],
    ['lose manual changes', deployment({ ...recorded(deployment()), [`${MAIN}.image`]: 'hotfix:1' }), deployment(), ['note restart']],
    ['keep their assigned volume', claim({ 'metadata.uid': '1', 'spec.volumeName': 'pv' }), claim({ 'spec.storageClassName': undefined }), []],
    ['show a stuck rollout', statefulSet({ 'metadata.uid': '1', ...ENV, 'status': { readyReplicas: 2, updatedReplicas: 1, updateRevision: 'b' } }), statefulSet(),
      ['note restart', 'warning rollout-blocked']],
  ])('%s', (_, live, manifest, expected) => {
    expect(verdict([live], [manifest])).toEqual(expected);
  });

  test('keep the annotations of controllers', () => {
    const live = deployment({ ...recorded(deployment({ 'metadata.annotations': {} })), 'metadata.annotations.revision': '1' });
    expect(analyzeUpdate([live], [deployment()]).objects).toEqual([]);
  });
});
