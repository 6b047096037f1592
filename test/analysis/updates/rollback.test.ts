import { PodManagementPolicy, UpdateStrategy } from '../../../lib';
import { aChart, aStatefulApp, filesOf, objectOf, objectsOf } from '../../given';

const ORDERED = { podManagementPolicy: PodManagementPolicy.ORDERED_READY };
const replacing = (replaceStuckPods: any) => ({ updateStrategy: UpdateStrategy.rolling({ replaceStuckPods }) });

describe('replaceStuckPods', () => {
  test('adds a controller that can delete only the members, and changes no other object', () => {
    const app = aStatefulApp(aChart(), { ...ORDERED, ...replacing(true) });

    expect(objectsOf(app)).toEqual(expect.arrayContaining(objectsOf(aStatefulApp(aChart(), ORDERED))));
    expect(objectOf(app, 'Role', 'queue-rollback').rules).toMatchObject([
      { resources: ['statefulsets'], verbs: ['get'], resourceNames: ['queue'] },
      { resources: ['pods'], verbs: ['get', 'delete'], resourceNames: app.memberNames },
    ]);
    expect(Object.keys(filesOf(app, 'queue-rollback', 'rollback'))).toEqual(expect.arrayContaining(['stuck_pods.py', 'rollback.stuck_pods.py']));
  });

  test.each([
    [replacing(true), 'updateStrategy.replaceStuckPods requires podManagementPolicy ORDERED_READY: leave it out, because Kubernetes replaces such pods with PARALLEL'],
    [{ ...ORDERED, ...replacing('yes') }, 'updateStrategy.replaceStuckPods must be'],
  ])('is checked: %#', (props, message) => {
    expect(() => aStatefulApp(aChart(), props)).toThrow(message);
  });
});
