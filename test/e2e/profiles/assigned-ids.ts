import { Size } from 'cdk8s';
import { BrokerEngine, ClusterProfile, DatabaseEngine, MessageBroker, OneOffJob, ReplicatedDatabase, StaticSite } from '../../../lib';
import { NAMESPACE } from '../helpers/cluster';
import { MYSQL_IMAGE, MYSQL_VERSION, POSTGRES_VERSION, RABBITMQ_IMAGE, RABBITMQ_VERSION } from '../engines/images';
import { LOAD_IMAGE } from '../helpers/load';
import { backupStore } from '../helpers/object-store';
import { manifestsFor } from './manifests';

/** The first ID of a namespace's range on OpenShift. No image has a user with it. */
export const ASSIGNED_ID = 1000680000;
export const REJECTION = 'the ID is not in the range of the namespace';

const NAME = `e2e-${NAMESPACE}-ids`;
const OWN_NAMESPACE = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': NAMESPACE } } };
const NEW_PODS = { ...OWN_NAMESPACE, resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }] };
const FIELDS = ['runAsUser', 'fsGroup'];

/** Admission like that of OpenShift's `restricted-v2`, for the app's namespace: it assigns missing IDs, and rejects others. */
export const ADMISSION = JSON.stringify({
  apiVersion: 'v1',
  kind: 'List',
  items: Object.entries({
    MutatingAdmissionPolicy: {
      matchConstraints: NEW_PODS,
      failurePolicy: 'Fail',
      reinvocationPolicy: 'Never',
      mutations: FIELDS.map((field) => ({
        patchType: 'JSONPatch',
        jsonPatch: {
          expression: `has(object.spec.securityContext.${field}) ? [] : [JSONPatch{op: 'add', path: '/spec/securityContext/${field}', value: ${ASSIGNED_ID}}]`,
        },
      })),
    },
    MutatingAdmissionPolicyBinding: { policyName: NAME, matchResources: OWN_NAMESPACE },
    ValidatingAdmissionPolicy: {
      matchConstraints: NEW_PODS,
      validations: FIELDS.map((field) => ({ expression: `object.spec.securityContext.${field} == ${ASSIGNED_ID}`, message: REJECTION })),
    },
    ValidatingAdmissionPolicyBinding: { policyName: NAME, validationActions: ['Deny'], matchResources: OWN_NAMESPACE },
  }).map(([kind, spec]) => ({ apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: NAME }, spec })),
});

/** Writes to PostgreSQL with the files of its binding. */
const WRITE = `
const client = new (require('/app/node_modules/pg').Client)(fs.readFileSync('/bindings/orders/uri', 'utf8'));
client.connect().then(() => client.query('create table if not exists written as select 1')).then(() => client.end());`;

export const site = (profile: ClusterProfile): string =>
  manifestsFor(profile, (chart) => new StaticSite(chart, 'site', { image: 'ghcr.io/cdk8s-patterns/shop-frontend:1.0.0', replicas: 1 }));

/** All engines for OpenShift, with backups if there is a prefix. */
export const engines = (prefix: string | undefined, withClient = false): string => manifestsFor(ClusterProfile.openShift(), (chart) => {
  const props = (name: string, members: number) =>
    ({ members, storage: { size: Size.gibibytes(10) }, backup: prefix === undefined ? undefined : { store: backupStore(), path: `${prefix}/${name}` } });
  const orders = new ReplicatedDatabase(chart, 'orders', { ...props('orders', 3), engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION }) });
  new ReplicatedDatabase(chart, 'blog', { ...props('blog', 1), engine: DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE }) });
  new MessageBroker(chart, 'events', { ...props('events', 1), engine: BrokerEngine.rabbitmq({ version: RABBITMQ_VERSION, image: RABBITMQ_IMAGE }) });
  if (withClient) new OneOffJob(chart, 'write', { image: LOAD_IMAGE, command: ['node', '-e', WRITE] }).connectTo(orders);
});
