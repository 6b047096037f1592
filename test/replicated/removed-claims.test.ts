import { Size } from 'cdk8s';
import { ClaimRetention } from '../../lib';
import { analyzeUpdate } from '../../lib/analysis/updates';
import { ENGINES } from '../engines/list';
import { aCluster } from '../engines/sample';
import { aChart, objectsOf } from '../given';

const statefulSetOf = (objects: any[]) => objects.find(({ kind }) => kind === 'StatefulSet');
const rules = (before: any[], after: any[]) => analyzeUpdate(before, after).findings.map(({ severity, rule }) => `${severity} ${rule}`);
const deletableClaims = (objects: any[]) => objects.filter(({ kind }) => kind === 'Role').flatMap((role) => role.rules)
  .filter(({ resources, verbs }) => resources.includes('persistentvolumeclaims') && verbs.includes('delete'))
  .flatMap(({ resourceNames }) => resourceNames);

describe.each(ENGINES.map((engine) => [engine.what, engine] as const))('whenScaled: DELETE of %s', (_, engine) => {
  const render = (whenScaled: ClaimRetention, members = 3) =>
    objectsOf(aCluster(engine, aChart(), { storage: { size: Size.gibibytes(50), whenScaled }, members }));
  const [retaining, deleting] = [render(ClaimRetention.RETAIN), render(ClaimRetention.DELETE)];

  if (!deleting.some(({ kind }) => kind === 'Deployment')) {
    test('is left to Kubernetes without a controller, which is an error of diff in a scale-down', () => {
      expect(rules(render(ClaimRetention.DELETE, 5), deleting)).toContain('error claims-deleted');
    });
    return;
  }

  test('is left to the controller, and restarts no member', () => {
    expect(statefulSetOf(deleting).spec).toEqual(statefulSetOf(retaining).spec);
    expect(statefulSetOf(deleting).metadata.annotations['cdk8s-patterns/when-scaled']).toBe('Delete');
  });

  test('is the only way to the right to delete the claims of removed members', () => {
    expect(deletableClaims(retaining)).toHaveLength(3);
    expect(deletableClaims(deleting)).toHaveLength(7);
  });

  test('is a warning of diff when it is set, and in a scale-down', () => {
    expect(rules(retaining, deleting)).toContain('error retention-weakened');
    expect(rules(render(ClaimRetention.DELETE, 5), deleting)).toContain('warning claims-deleted');
    expect(rules(render(ClaimRetention.RETAIN, 5), retaining)).not.toContain('warning claims-deleted');
  });
});
