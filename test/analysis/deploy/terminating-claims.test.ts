import { Size } from 'cdk8s';
import { Volume } from '../../../lib';
import { rollbackOf } from '../../../lib/cli/releases/rules';
import { planOf } from '../../../lib/cli/releases/plan';
import { aDatabase, aStatefulApp } from '../../given';
import { Build, beside, deployed, manifestsOf } from './given';

const LARGER = { resources: { cpu: '3', memory: Size.gibibytes(8) } };
const CLAIMS = ['data-orders-0', 'data-queue-0'].map((name) => ({
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name, namespace: 'shop', uid: name, deletionTimestamp: '2026-01-01T00:00:00Z' },
  spec: { volumeName: 'pv-1' },
}));

const database = (props = {}): Build => (chart) => aDatabase(chart, props);
const app = (props = {}): Build => (chart) =>
  aStatefulApp(chart, { volumes: { '/data': Volume.perPod(Size.gibibytes(1)) }, ...props });

describe('a Terminating claim', () => {
  test.each<[string, Build, Build, string[]]>([
    ['stops a hibernation', database(), database({ hibernate: true }), ['claim-terminating']],
    ['stops the update of an app', app(), app(LARGER), ['claim-terminating']],
    ['leaves the update of a database to its controller', database(), database(LARGER), []],
  ])('%s', (_, before, after, errors) => {
    const { findings } =
      planOf({ ...beside(deployed(before), ...CLAIMS), manifests: manifestsOf(after) }, { allow: [] });
    expect(findings.filter(({ severity }) => severity === 'error').map(({ rule }) => rule)).toEqual(errors);
  });

  test('stops a rollback', () => {
    expect(rollbackOf(beside(deployed(app(), app(LARGER)), ...CLAIMS)).obstacles)
      .toEqual([expect.stringContaining('Terminating (data-queue-0)')]);
  });
});
