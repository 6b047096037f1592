import { JsonPatch } from 'cdk8s';
import { aChart, aDatabase, objectOf } from '../given';
import { aStore } from './given';

const NAME = 'orders-backup-now';

function database(props: object = {}) {
  return aDatabase(aChart(), { backup: { store: aStore() }, ...props });
}

describe('the ReplicaSet of the first backup', () => {
  test('has the pod of the patched CronJob, and selects no other pod of backups', () => {
    const orders = database();
    const cronJob: any = orders.node.findAll().find((one: any) => one.kind === 'CronJob');
    cronJob.addJsonPatch(JsonPatch.add('/spec/jobTemplate/spec/template/spec/subdomain', 'jobs'));
    const { metadata, spec } = cronJob.toJson().spec.jobTemplate.spec.template;
    const { selector, template } = objectOf(orders, 'ReplicaSet', NAME).spec;
    const [container] = spec.containers;

    expect(template.spec).toEqual({
      ...spec, restartPolicy: 'Always', containers: [{ ...container, env: expect.arrayContaining(container.env) }],
    });
    expect(template.metadata.labels).toMatchObject({ ...metadata.labels, ...selector.matchLabels });
    expect(metadata.labels).not.toMatchObject(selector.matchLabels);
  });

  test('leaves its number to the controller, unless that hibernates', () => {
    expect([false, true].map((hibernate) => objectOf(database({ hibernate }), 'ReplicaSet', NAME).spec.replicas))
      .toEqual([undefined, 0]);
  });
});
