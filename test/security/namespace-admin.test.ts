import { readFileSync } from 'fs';
import { adviceOnRights } from '../../lib/cli/missing-rights';
import { aChart, aDatabase, objectsOf } from '../given';
import { OBJECTS, accountsIn } from './accounts';

/** The verbs by `group:resource`, from `kubectl get clusterrole admin` of Kubernetes 1.37 without add-ons. */
const ADMIN: Record<string, string> = JSON.parse(readFileSync(`${__dirname}/admin-role.json`, 'utf8'));
const isHeld = (group: string, resource: string, verb: string) =>
  ADMIN[`${group}:${resource}`]?.split(' ').includes(verb);

/** The resources of each Role on which `admin` lacks a verb. */
const beyondAdmin = (objects: any[]): string[] => [...new Set<string>(objects.filter(({ kind }) => kind === 'Role')
  .flatMap(({ rules, metadata }) => rules.flatMap(({ apiGroups: [group], resources, verbs }: any) => resources
    .filter((resource: string) => verbs.some((verb: string) => !isHeld(group, resource, verb)))
    .map((resource: string) => `${metadata.name} ${resource}`))))];

describe('for the administrator of a namespace', () => {
  const objects = [...OBJECTS, ...objectsOf(aDatabase(aChart(), { pooler: {} }))];

  test('the ClusterRole admin can grant each Role, but for the custom resource of snapshots', () => {
    expect(beyondAdmin(objects).filter((line) => !line.endsWith(' volumesnapshots'))).toEqual([]);
  });

  test('it can create each object, but for those of operators', () => {
    const groupOf = (apiVersion: string) => apiVersion.replace(/\/?v\d$/, '');
    const denied = objects.filter(({ apiVersion, kind }) =>
      !isHeld(groupOf(apiVersion), `${kind.toLowerCase().replace(/y$/, 'ie')}s`, 'create'));

    expect(new Set(denied.map(({ apiVersion }) => groupOf(apiVersion))))
      .toEqual(new Set(['monitoring.coreos.com', 'postgresql.cnpg.io']));
  });

  test('no controller can create a pod or a workload, or change a pod template', () => {
    const controllers = accountsIn(objects).filter(({ name }) => /-(controller|expansion|import)$/.test(name));
    const rights = controllers.flatMap(({ grants }) => grants.map(({ verb, resource }) => `${verb} ${resource}`));

    expect(controllers).toHaveLength(7);
    expect(rights.filter((right) => /^(create|patch|update) (pods|\w*jobs|\w+sets|deployments)$/.test(right)))
      .toEqual([]);
  });
});

test.each([
  ['User "a" cannot patch resource "namespaces" in API group "" in the namespace "a"', /--namespace-only/],
  ['User "a" cannot get resource "priorityclasses" in API group "scheduling.k8s.io"', /--namespace-only/],
  ['User "a" cannot get resource "podmonitors" in API group "monitoring.coreos.com"', /ask the cluster's/],
  ['exceeded quota: pods', /^$/],
])('the refusal %s gets its way out', (message, advice) => {
  expect(adviceOnRights(message).join()).toMatch(advice);
});
