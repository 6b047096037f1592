import { parseAllDocuments } from 'yaml';
import { blocksOf } from './markdown';

const [text] = blocksOf('docs/how-to/kustomize.md', 'Keep the tools from deleting data', 'yaml');
const { validations, matchConstraints } = parseAllDocuments(text)[0].toJS().spec;

test.each([
  ['argocd:argocd-application-controller', true],
  ['openshift-gitops:openshift-gitops-argocd-application-controller', true],
  ['flux-system:kustomize-controller', true],
  ['kube-system:generic-garbage-collector', false],
  ['shop:cache-helm-controller', false],
])('the policy for data takes %s for a tool: %s', (account, isTool) => {
  const tools = new RegExp(validations[0].expression.split("'")[1]);
  expect(tools.test(`system:serviceaccount:${account}`)).toBe(isTool);
});

test('the policy for data covers the CRD of the clusters that it protects', () => {
  expect(matchConstraints.resourceRules).toContainEqual(
    expect.objectContaining({ resourceNames: ['clusters.postgresql.cnpg.io'] }));
});
