import { parseAllDocuments } from 'yaml';
import { blocksOf } from '../../markdown';
import { NAMESPACE, OUTSIDE, kubectl } from '../helpers/cluster';
import { create } from './tool';

const POLICIES = 'validatingadmissionpolicies,validatingadmissionpolicybindings';

function policy(heading: string): object[] {
  const [text] = blocksOf('docs/how-to/kustomize.md', heading, 'yaml');
  const [rules, binding] = parseAllDocuments(text.replace(/(?<=ame: )cdk8s-patterns/g, NAMESPACE))
    .map((document) => document.toJS());
  const matchExpressions = [{ key: 'kubernetes.io/metadata.name', operator: 'In', values: [NAMESPACE, OUTSIDE] }];
  binding.spec.matchResources = { namespaceSelector: { matchExpressions } };
  return [rules, binding];
}

/** Registers the hooks that install the manual's admission policies for the namespaces of this run. */
export function usePolicies(): void {
  beforeAll(() => create(['Reject rewritten workloads', 'Keep the tools from deleting data'].flatMap(policy)));
  afterAll(() => kubectl(['delete', POLICIES, NAMESPACE, `${NAMESPACE}-data`]));
}
