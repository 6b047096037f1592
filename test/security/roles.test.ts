import { execFileSync } from 'child_process';
import { join } from 'path';
import { describeWithPython } from '../python';
import { sampleOf } from '../sweep';
import { ACCOUNTS, Grant, OBJECTS, ServiceAccount } from './accounts';

/** What RBAC checks for a request. `name` has `*` for the parts that are only known at run time. */
interface Request extends Omit<Grant, 'names'> {
  readonly name?: string;
  readonly file: string;
}

type Call = [method: string, path: string, isApply: boolean, file: string];

/** The requests of Patroni 4.0 and 4.1 with ConfigMaps, from its patroni/dcs/kubernetes.py. */
const PATRONI: Request[] = [
  ...['pods', 'configmaps'].flatMap((resource) => ['list', 'watch'].map((verb) => ({ resource, verb }))),
  { resource: 'pods', verb: 'patch', name: 'postgresql-0' },
  { resource: 'configmaps', verb: 'create' },
  { resource: 'configmaps', verb: 'get', name: '*-leader' },
  ...['config', 'leader', 'sync', 'failover']
    .map((suffix) => ({ resource: 'configmaps', verb: 'patch', name: `*-${suffix}` })),
].map((request) => ({ ...request, group: '', file: 'Patroni' }));

const PATH = /^\/(?:api|apis\/([^/]+))\/v1\/namespaces\/\*\/([a-z]+)(?:\/([^/?]+))?(?:\/([a-z]+))?(?:\?|$)/;
const VERBS: Record<string, string> = {
  GET: 'get', WATCH: 'watch', POST: 'create', PUT: 'update', PATCH: 'patch', DELETE: 'delete',
};

/** The calls that the programs of each account can make. */
function callsOf(accounts: ServiceAccount[]): Call[][] {
  const input = JSON.stringify(accounts.map(({ files, entries }) => ({ files, entries })));
  return JSON.parse(execFileSync('python3', ['-B', join(__dirname, 'api_calls.py')], { input, encoding: 'utf8' }));
}

/** @see https://kubernetes.io/docs/reference/access-authn-authz/authorization/#determine-the-request-verb */
function toRequests([method, path, isApply, file]: Call): Request[] {
  const [, group = '', kind = path, name, subresource] = PATH.exec(path) ?? [];
  const verb = method === 'GET' && name === undefined ? 'list' : VERBS[method];
  const resource = subresource ? `${kind}/${subresource}` : kind;
  return [verb, ...isApply || subresource === 'exec' ? ['create'] : []]
    .map((one) => ({ group, resource, verb: one, name, file }));
}

function allows(grant: Grant, { group, resource, verb, name }: Request): boolean {
  const matches = (one: string) => name !== undefined && new RegExp(`^${name.replace(/\*/g, '.*')}$`).test(one);
  return grant.group === group && grant.resource === resource && grant.verb === verb
    && (grant.names?.some(matches) ?? true);
}

const describeGrant = ({ verb, resource, names }: Grant) => `${verb} ${resource} ${names?.join(', ') ?? '(all)'}`;

describe.each(ACCOUNTS.map((account) => [account.name, account] as const))('the Role of %s', (_, account) => {
  test('has these rights', () => {
    expect(account.grants.map(describeGrant).sort().join('\n')).toMatchSnapshot();
  });
});

describeWithPython('compared with the requests of its programs,', () => {
  const accounts = sampleOf(ACCOUNTS, 7);
  let calls: Call[][];
  beforeAll(() => {
    calls = callsOf(accounts);
  });

  describe.each(accounts.map((account, i) => [account.name, account, i] as const))('the Role of %s', (role, { grants }, i) => {
    const requestsOfRole = () => [...calls[i].flatMap(toRequests), ...role === 'postgresql' ? PATRONI : []];

    test('allows each of them', () => {
      // only a cluster with snapshots or a custom engine starts its first backup by a CronJob
      const denied = requestsOfRole().filter((request) => !grants.some((grant) => allows(grant, request)))
        .filter(({ verb, resource }) => `${verb} ${resource}` !== 'patch cronjobs/status')
        // the keeper of a path with restic overrides the method with this request
        .filter(({ file }) => !(role.endsWith('-backups') && file === 'backup.lease_keeper.py'));

      expect(denied.map(({ file, verb, resource, name = '' }) => `${file}: ${verb} ${resource} ${name}`)).toEqual([]);
    });

    test('has no right that they don\'t use', () => {
      const requests = requestsOfRole();
      const unused = grants.filter((grant) => !requests.some((request) => allows(grant, request)));

      expect(unused.map(describeGrant)).toEqual([]);
    });
  });
});

describe('the library\'s pods', () => {
  const holders = (...rights: string[]) => ACCOUNTS.filter(({ grants }) => grants.some((grant) =>
    rights.some((right) => describeGrant(grant).startsWith(right)))).map(({ name }) => name);

  test('have no ClusterRole', () => {
    expect(OBJECTS.filter(({ kind }) => kind.startsWith('ClusterRole'))).toEqual([]);
  });

  test('can\'t change the pod template of a StatefulSet, a Deployment or a CronJob', () => {
    const kinds = ['statefulsets', 'deployments', 'cronjobs'];

    expect(holders(...kinds.flatMap((kind) => ['create', 'patch', 'update'].map((verb) => `${verb} ${kind} `))))
      .toEqual([]);
  });

  test('have rights on Secrets and Jobs, and delete pods, claims and ConfigMaps, only by name', () => {
    const wide = ACCOUNTS.flatMap(({ grants }) => grants).filter(({ names }) => names === undefined)
      .map(describeGrant);

    expect(wide.filter((right) => / (secrets|jobs) |^(delete|patch|update) (?!volumesnapshots)/.test(right))).toEqual([]);
  });
});
