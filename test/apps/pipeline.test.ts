import { readFileSync } from 'fs';
import { join } from 'path';
import { App } from 'cdk8s';
import { Pipeline } from '../../apps/pipeline/pipeline';
import { brokenReferences } from '../../lib/replicated/references';
import { objectOf, objectsOf, withTestData } from '../given';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';

const FOLDER = join(__dirname, '..', '..', 'apps', 'pipeline', 'server');
const aPipeline = () => new Pipeline(withTestData(new App()), 'pipeline');
const from = (instance: string) => ({ podSelector: { matchLabels: expect.objectContaining({ 'app.kubernetes.io/instance': instance }) } });

describe('manifests of the pipeline example', () => {
  test.each(['web', 'worker'])('mount the bindings of the broker and the database in the %s', (name) => {
    const { containers: [program], volumes } = objectOf(aPipeline(), 'Deployment', name).spec.template.spec;
    for (const [binding, secret] of [['events', 'events-account-events'], ['orders', 'orders-db-orders']]) {
      expect(program.volumeMounts).toContainEqual(expect.objectContaining({ mountPath: `/bindings/${binding}` }));
      expect(JSON.stringify(volumes)).toContain(secret);
    }
  });

  test('have all members and the default virtual host in the binding of the broker', () => {
    const text = JSON.stringify(objectsOf(aPipeline()));
    for (const member of [0, 1, 2]) expect(text).toContain(`events-${member}.events-headless.pipeline.svc`);
    expect(text).toContain('virtual-host');
  });

  test('allow only the web app and the worker to connect to the broker\'s client port', () => {
    const { ingress } = objectOf(aPipeline(), 'NetworkPolicy', 'events').spec;
    const amqp = ingress.filter(({ ports }: any) => ports?.some(({ port }: { port: number }) => port === 5672));
    expect(amqp).toHaveLength(2);
    for (const client of ['web', 'worker']) expect(amqp).toContainEqual({ ports: [{ port: 5672, protocol: 'TCP' }], from: [from(client)] });
  });

  test('give workers at least 30 seconds to stop', () => {
    expect(objectOf(aPipeline(), 'Deployment', 'worker').spec.template.spec.terminationGracePeriodSeconds).toBeGreaterThanOrEqual(30);
  });

  test('refer only to existing objects', () => {
    expect(brokenReferences(objectsOf(aPipeline()))).toEqual([]);
  });

  test.each(KUBERNETES_MINORS)('are valid for the schema of Kubernetes %s', (minor) => {
    expect(objectsOf(aPipeline()).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
  });

  test.each(['amqplib', 'pg'])('have a lock file with the version of %s in package.json', (client) => {
    const [wanted, locked] = ['package.json', 'package-lock.json'].map((file) => JSON.parse(readFileSync(join(FOLDER, file), 'utf8')));
    expect(locked.packages[`node_modules/${client}`].version).toBe(wanted.dependencies[client]);
  });
});
