// The API server counts requests by FlowSchema. These have the priority that ServiceAccounts have anyway.
import { NAMESPACE, apply, kubectl } from '../../test/e2e/helpers/cluster';

/** The pods and the objects of a namespace whose names begin with `prefix`. */
export interface Group {
  readonly title: string;
  readonly namespace: string;
  readonly prefix: string;
  /** The names of their ServiceAccounts. */
  readonly accounts: string[];
  /** Those that Patroni shares with the library's programs. */
  readonly patroniAccounts: string[];
}

const LABEL = 'cdk8s-patterns/bench';
/** Before the built-in `service-accounts`. */
const PRECEDENCE = 8000;

const rule = (verbs: string[], resources: string[]): object =>
  ({ verbs, resources, apiGroups: ['*'], namespaces: ['*'], clusterScope: true });
const nameOf = ({ title }: Group, part: string): string => `${NAMESPACE}-${title}-${part}`;

function flowSchemas(group: Group): object[] {
  const parts: [string, string[], object[]][] = [
    ['patroni', group.patroniAccounts, [rule(['patch'], ['pods']), rule(['patch', 'list', 'watch'], ['configmaps'])]],
    ['pod-lists', group.patroniAccounts, [rule(['list'], ['pods'])]],
    ['others', group.accounts, [rule(['*'], ['*'])]],
  ];
  const subject = (name: string) => ({ kind: 'ServiceAccount', serviceAccount: { name, namespace: group.namespace } });
  return parts.filter(([, accounts]) => accounts.length > 0).map(([part, accounts, resourceRules], i) => ({
    apiVersion: 'flowcontrol.apiserver.k8s.io/v1',
    kind: 'FlowSchema',
    metadata: { name: nameOf(group, part), labels: { [LABEL]: NAMESPACE } },
    spec: {
      matchingPrecedence: PRECEDENCE + i,
      priorityLevelConfiguration: { name: 'workload-low' },
      distinguisherMethod: { type: 'ByUser' },
      rules: [{ subjects: accounts.map(subject), resourceRules }],
    },
  }));
}

export const startCounting = (groups: Group[]): Promise<string> =>
  apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items: groups.flatMap(flowSchemas) }));

export const stopCounting = (): Promise<string> => kubectl(['delete', 'flowschemas', '-l', `${LABEL}=${NAMESPACE}`]);

/** Returns the requests so far, from the API server's metrics. Patroni follows each list of pods with a watch. */
export function requestsOf(group: Group, metrics: string): { all: number; patroni: number } {
  const [patroni, lists, others] = ['patroni', 'pod-lists', 'others'].map((part) => {
    const counter = `^apiserver_flowcontrol_dispatched_requests_total{flow_schema="${nameOf(group, part)}".* (\\S+)$`;
    return Number(new RegExp(counter, 'm').exec(metrics)?.[1] ?? 0);
  });
  return { all: patroni + lists + others, patroni: patroni + 2 * lists };
}
