import { Account, Right } from '../../lib';
import { aLenientChart, aWebApp, objectOf, warningsOf } from '../given';

const ruleOf = (right: Right) => objectOf(aWebApp(aLenientChart(), { account: Account.withRights([right]) }), 'Role', 'api').rules[0];
const reason = 'intended';

describe('a right with names', () => {
  test.each<Right>([
    { resource: 'configmaps', verbs: ['get', 'list', 'watch'], names: ['settings'] },
    { resource: 'secrets', verbs: ['watch'], names: ['token'] },
    { resource: 'pods/eviction', verbs: ['create'], names: ['queue-0'] },
    { resource: 'services/proxy', verbs: ['get'], names: ['https:web:443'] },
    { resource: 'clusterroles', apiGroup: 'rbac.authorization.k8s.io', verbs: ['bind'], names: ['system:view'], reason },
  ])('is rendered for $verbs on $resource', (right) => {
    expect(ruleOf(right)).toMatchObject({ verbs: right.verbs, resourceNames: right.names });
  });

  test('causes a warning for create with patch, which only server-side apply can use', () => {
    expect(warningsOf(() => ruleOf({ resource: 'configmaps', verbs: ['create', 'patch'], names: ['a'] })))
      .toEqual([expect.stringContaining('\'create-with-names\'')]);
  });

  test('is rejected for deletecollection', () => {
    expect(() => ruleOf({ resource: 'configmaps', verbs: ['deletecollection'], names: ['a'] })).toThrow('restricts \'deletecollection\'');
  });
});
