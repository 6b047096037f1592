import { asRead } from '../../../lib/cli/releases/rules/as-read';
import type { KubeObject } from '../../../lib/analysis/objects';
import { LAST_APPLIED, stored, updateOf } from '../../../lib/analysis/updates';
import { aWebApp } from '../../given';
import { manifestsOf } from './given';

const FIRST = manifestsOf((chart) => aWebApp(chart, { env: { A: '1' } })).find(({ kind }) => kind === 'Deployment')!;
const podOf = ({ spec }: KubeObject): any => spec.template.spec;
const mainOf = (object: KubeObject): any => podOf(object).containers[0];

/** Each is made both manually and by the failed version, with the values 2 and 3. */
const EDITS = Object.entries<(object: KubeObject, value: number) => unknown>({
  'nothing': () => {},
  'the image': (object, value) => mainOf(object).image = `api:${value}`,
  'a variable': (object, value) => mainOf(object).env[0].value = `${value}`,
  'a new variable': (object, value) => mainOf(object).env.push({ name: 'B', value: `${value}` }),
  'a removed probe': (object) => delete mainOf(object).livenessProbe,
  'a default': (object, value) => podOf(object).schedulerName = `scheduler-${value}`,
  'a new map': (object, value) => podOf(object).nodeSelector = { disk: `${value}` },
  'a new list': (object, value) => mainOf(object).args = [`${value}`],
  'replicas': ({ spec }, value) => spec.replicas = 2 * value,
});

function applied(manifest: KubeObject, live?: KubeObject): KubeObject {
  const object = live ? updateOf([live], [manifest]).changes[0].after : stored(manifest);
  const annotations = { ...object.metadata.annotations, [LAST_APPLIED]: JSON.stringify(manifest) };
  return { ...object, metadata: { ...object.metadata, uid: 'a', annotations } };
}

test.each(EDITS)('an object with a manual change of %s is put back after any change', (name, manual) => {
  for (const [, edit] of EDITS) {
    const [live, next] = [applied(FIRST), JSON.parse(JSON.stringify(FIRST))];
    manual(live, 2);
    edit(next, 3);

    expect(stored(applied(asRead(live, next), applied(next, live)))).toEqual(stored(live));
    expect(name === 'nothing' ? asRead(live, next) : FIRST).toEqual(FIRST);
  }
});

test('a first serviceAccountName is taken back, which its removal wouldn\'t do', () => {
  const before = JSON.parse(JSON.stringify(FIRST));
  delete podOf(before).serviceAccountName;

  expect(podOf(asRead(applied(before), FIRST)).serviceAccountName).toBe('default');
});
