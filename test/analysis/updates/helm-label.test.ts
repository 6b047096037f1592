import { podTemplateOf } from '../../../lib/analysis/objects';
import { ObjectSet, componentOf, controllerConfigOf } from '../../../lib/analysis/updates';
import { aChart, aDatabase, aMigration, aWebApp, objectsOf } from '../../given';

const byHelm = ({ metadata, ...object }: any): any =>
  ({ ...object, metadata: { ...metadata, labels: { ...metadata.labels, 'app.kubernetes.io/managed-by': 'Helm' } } });

describe('in a Helm release, which has its own label on each object,', () => {
  const chart = aChart();
  aMigration(chart, { before: [aWebApp(chart)] }).connectTo(aDatabase(chart));
  const objects: any[] = objectsOf(chart);

  test('each workload of the library keeps its role', () => {
    const workloads = objects.filter(podTemplateOf);

    expect(workloads.map(byHelm).map(componentOf)).toEqual(workloads.map(componentOf));
    expect(workloads.map(componentOf)).toEqual(expect.arrayContaining(['web', 'job', 'database', 'controller']));
  });

  test('the declared databases are found', () => {
    const release = new ObjectSet(objects.map(byHelm));

    expect(controllerConfigOf(release.ofType('StatefulSet')[0], release).databases).toMatchObject([{ name: 'orders' }]);
  });

  test('a workload of another chart has none', () => {
    const metadata = { name: 'a', labels: { 'app.kubernetes.io/component': 'database' } };
    const spec = { template: byHelm({ metadata, spec: {} }) };

    expect(componentOf(byHelm({ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec }))).toBeUndefined();
  });
});
