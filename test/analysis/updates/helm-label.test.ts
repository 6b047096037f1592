import { LIBRARY_MARK, ObjectSet, componentOf, podTemplateOf } from '../../../lib/analysis/objects';
import { controllerConfigOf } from '../../../lib/analysis/updates';
import { aChart, aDatabase, aMigration, aWebApp, objectsOf } from '../../given';

const byHelm = ({ metadata, ...object }: any): any =>
  ({ ...object, metadata: { ...metadata, labels: { ...metadata.labels, 'app.kubernetes.io/managed-by': 'Helm' } } });

describe('in a Helm release, which has its own label on each object,', () => {
  const chart = aChart();
  aMigration(chart, { before: [aWebApp(chart)] }).connectTo(aDatabase(chart));
  const objects: any[] = objectsOf(chart);

  test('each object of the library keeps its role', () => {
    expect(objects.map(byHelm).map(componentOf)).toEqual(objects.map(componentOf));
    expect(objects.map(componentOf)).toEqual(expect.arrayContaining(['web', 'job', 'database', 'controller']));
  });

  test('so does a workload of 0.5.0, which lacks the mark', () => {
    const workloads = objects.filter(podTemplateOf).map(({ metadata, ...object }) =>
      ({ ...object, metadata: { ...metadata, labels: { ...metadata.labels, [LIBRARY_MARK]: undefined } } }));

    expect(workloads.map(byHelm).map(componentOf)).toEqual(objects.filter(podTemplateOf).map(componentOf));
  });

  test('the mark is in no template and no selector, where it would restart pods or be rejected', () => {
    expect(JSON.stringify(objects.map(({ metadata: _, ...fields }) => fields))).not.toContain(LIBRARY_MARK);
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
