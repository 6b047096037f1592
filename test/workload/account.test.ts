import { App, Chart } from 'cdk8s';
import { Account, Connection, Right, StatelessWebAppProps } from '../../lib';
import { brokenReferences } from '../../lib/replicated/references';
import { aLenientChart, aScheduledJob, aWebApp, objectOf, objectsOf, warningsOf } from '../given';
import { KUBERNETES_MINORS, schemaErrors } from '../schemas/kubernetes-schema';

const ROLE = 'arn:aws:iam::123456789012:role/shop/api';
const EMAIL = 'api-shop@my-project.iam.gserviceaccount.com';
const CLIENT_ID = '6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b';
const untyped = (value: unknown): any => value;

const withAccount = (account: Account, props: Partial<StatelessWebAppProps> = {}): Chart => {
  const chart = aLenientChart();
  aWebApp(chart, { account, ...props });
  // these tests leave out the token service
  warningsOf(() => objectsOf(chart));
  return chart;
};
const annotationsOf = (chart: Chart) => objectOf(chart, 'ServiceAccount', 'api').metadata.annotations;
const templateOf = (chart: Chart) => objectOf(chart, 'Deployment', 'api').spec.template;
/** The egress rules after those for DNS. */
const pathsOf = (chart: Chart) => objectOf(chart, 'NetworkPolicy', 'api').spec.egress.slice(3);
const toNode = (cidr: string, port: number) => ({ to: [{ ipBlock: { cidr } }], ports: [{ port, protocol: 'TCP' }] });

describe('cloud identities', () => {
  test.each<[string, Account, object | undefined]>([
    ['AWS', Account.aws(ROLE), { 'eks.amazonaws.com/role-arn': ROLE }],
    ['AWS, by EKS Pod Identity', Account.eksPodIdentity(), undefined],
    ['Google Cloud', Account.gcp(EMAIL), { 'iam.gke.io/gcp-service-account': EMAIL }],
    ['Azure', Account.azure(CLIENT_ID), { 'azure.workload.identity/client-id': CLIENT_ID }],
    ['another tenant of Azure', Account.azure(CLIENT_ID, { tenantId: CLIENT_ID }), { 'azure.workload.identity/client-id': CLIENT_ID, 'azure.workload.identity/tenant-id': CLIENT_ID }],
  ])('are annotations of the ServiceAccount for %s, without an API token', (_, account, annotations) => {
    const chart = withAccount(account);
    expect(annotationsOf(chart)).toEqual(annotations);
    expect(templateOf(chart).spec.automountServiceAccountToken).toBe(false);
    expect(objectsOf(chart).map(({ kind }) => kind)).not.toContain('Role');
  });

  test('need a pod label for Azure, which isn\'t part of the selector', () => {
    const chart = withAccount(Account.azure(CLIENT_ID));
    expect(templateOf(chart).metadata.labels['azure.workload.identity/use']).toBe('true');
    expect(objectOf(chart, 'Deployment', 'api').spec.selector.matchLabels).not.toHaveProperty('azure.workload.identity/use');
    expect(objectOf(chart, 'Deployment', 'api').metadata.labels).not.toHaveProperty('azure.workload.identity/use');
  });

  test('allow egress only to the metadata server of the cloud', () => {
    expect(pathsOf(withAccount(Account.eksPodIdentity()))).toEqual([toNode('169.254.170.23/32', 80), toNode('fd00:ec2::23/128', 80)]);
    expect(pathsOf(withAccount(Account.gcp(EMAIL)))).toEqual([toNode('169.254.169.252/32', 988), toNode('169.254.169.254/32', 80)]);
    expect([Account.aws(ROLE), Account.azure(CLIENT_ID)].flatMap((account) => pathsOf(withAccount(account)))).toEqual([]);
  });

  test('can be combined with RBAC rights, which need an API token', () => {
    const chart = withAccount(Account.aws(ROLE, { rights: [{ resource: 'configmaps', verbs: ['get'], names: ['flags'] }] }));
    expect(objectOf(chart, 'Role', 'api').rules).toEqual([{ apiGroups: [''], resources: ['configmaps'], resourceNames: ['flags'], verbs: ['get'] }]);
    expect(templateOf(chart).spec.automountServiceAccountToken).toBe(true);
    expect(annotationsOf(chart)).toEqual({ 'eks.amazonaws.com/role-arn': ROLE });
  });

  test('work for jobs', () => {
    const job = aScheduledJob(aLenientChart(), { account: Account.azure(CLIENT_ID) });
    job.connectTo(Connection.external({ host: '192.0.2.1', ports: [443] }));
    expect(objectOf(job, 'CronJob', 'report').spec.jobTemplate.spec.template.metadata.labels['azure.workload.identity/use']).toBe('true');
  });
});

describe('cluster-wide rights', () => {
  const rights: Right[] = [{ resource: 'nodes', verbs: ['list'], clusterWide: true }, { resource: 'pods', verbs: ['list'] }];
  const chart = withAccount(Account.withRights(rights));

  test('create a ClusterRole, and a Role for the other rights', () => {
    expect(objectOf(chart, 'ClusterRole', 'shop:api').rules).toEqual([{ apiGroups: [''], resources: ['nodes'], verbs: ['list'] }]);
    expect(objectOf(chart, 'Role', 'api').rules).toEqual([{ apiGroups: [''], resources: ['pods'], verbs: ['list'] }]);
    const binding = objectOf(chart, 'ClusterRoleBinding', 'shop:api');
    expect(binding.subjects).toEqual([{ kind: 'ServiceAccount', name: 'api', namespace: 'shop' }]);
    expect(binding.roleRef).toEqual({ apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'shop:api' });
    expect(binding.metadata).not.toHaveProperty('namespace');
  });

  test('have unique ClusterRole names for each namespace', () => {
    const app = new App();
    const all = [['a-b', 'c'], ['a', 'b-c']].map(([namespace, id]) => {
      const own = new Chart(app, `${namespace}.${id}`, { namespace });
      aWebApp(own, { account: Account.withRights(rights), metadata: { partOf: 'site' } }, id);
      return own;
    });
    const names = all.flatMap((one) => one.toJson()).filter(({ kind }) => kind === 'ClusterRole').map(({ metadata }) => metadata.name);
    expect(names).toEqual(['a-b:c', 'a:b-c']);
  });

  test.each(KUBERNETES_MINORS)('are valid for the schema of Kubernetes %s, and refer only to existing objects', (minor) => {
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
    expect(brokenReferences(objectsOf(chart))).toEqual([]);
  });
});

describe('invalid accounts', () => {
  const rights = (right: Partial<Right>) => () => withAccount(Account.withRights([{ resource: 'pods', verbs: ['get'], clusterWide: true, ...right }]));

  test.each<[string, () => unknown, string]>([
    ['an AWS role without its ARN', () => withAccount(Account.aws('api')),
      '[shop/api] account: the role must be an ARN such as \'arn:aws:iam::123456789012:role/api\', got \'api\''],
    ['the ARN of an AWS user', () => withAccount(Account.aws('arn:aws:iam::123456789012:user/api')),
      '[shop/api] account: the role must be an ARN such as \'arn:aws:iam::123456789012:role/api\', got \'arn:aws:iam::123456789012:user/api\''],
    ['an email address that isn\'t a Google service account', () => withAccount(Account.gcp('api@example.com')),
      '[shop/api] account: the service account must be an address such as \'api-shop@my-project.iam.gserviceaccount.com\', got \'api@example.com\''],
    ['an Azure client without its id', () => withAccount(Account.azure('api')),
      '[shop/api] account: the client\'s id must be one such as \'6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b\', got \'api\''],
    ['an Azure tenant without its id', () => withAccount(Account.azure(CLIENT_ID, { tenantId: 'acme' })),
      '[shop/api] account: the tenant\'s id must be one such as \'6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b\', got \'acme\''],
    ['a string as options', () => withAccount(Account.gcp(EMAIL, untyped('all'))),
      '[shop/api] account: options must be an object such as { name: value }, got \'all\''],
    ['cluster-wide access to Secrets', rights({ resource: 'secrets', names: ['a'] }),
      '[shop/api] account: rights[0] grants access to the Secrets of all namespaces, including ServiceAccount tokens: leave clusterWide out, and name those that it needs, or give a reason'],
    ['cluster-wide creation of pods', rights({ verbs: ['create'] }),
      '[shop/api] account: rights[0] lets the program run pods in every namespace, with any ServiceAccount of the cluster: leave clusterWide out, or give a reason'],
    ['nodes without clusterWide', rights({ resource: 'nodes', clusterWide: false }),
      '[shop/api] account: rights[0].resource is \'nodes\', which is cluster-scoped, so a Role has no effect: give clusterWide: true'],
    ['nodes/proxy, which allows privilege escalation', rights({ resource: 'nodes/proxy' }),
      '[shop/api] account: rights[0].resource is \'nodes/proxy\', which allows privilege escalation: give a reason'],
    ['a string for clusterWide', rights({ clusterWide: untyped('yes') }), '[shop/api] account: rights[0].clusterWide must be true or false, got \'yes\''],
    ['clusterWide in a chart without a namespace', () => aWebApp(new Chart(new App(), 'shop'), { account: Account.withRights([{ resource: 'nodes', verbs: ['get'], clusterWide: true }]) }),
      '[shop/api/Workload] account: a ClusterRole is named after the namespace of its ServiceAccount, but the chart has none: set the namespace of the chart'],
  ])('%s is rejected', (_, build, error) => {
    expect(build).toThrow(new Error(error));
  });
});
