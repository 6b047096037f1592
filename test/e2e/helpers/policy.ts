import { NAMESPACE, apply, kubectl, sleep } from './cluster';

const NAME = `e2e-${NAMESPACE}-policy`;
/** How long the API server may take to enforce a new policy. */
export const ENFORCED_SECONDS = 5;
/** The message of the policy. */
export const REJECTION = 'not before Monday, says the platform';

const emit = (kind: string, spec: object): Promise<string> =>
  apply(JSON.stringify({ apiVersion: 'admissionregistration.k8s.io/v1', kind, metadata: { name: NAME }, spec }));

/** Rejects the creation of objects of a resource in the app's namespace for which a CEL expression is true. */
export async function reject(resource: string, where: string): Promise<void> {
  await emit('ValidatingAdmissionPolicy', {
    failurePolicy: 'Fail',
    matchConstraints: { resourceRules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: [resource] }] },
    validations: [{ expression: `!(${where})`, message: REJECTION }],
  });
  await emit('ValidatingAdmissionPolicyBinding', {
    policyName: NAME,
    validationActions: ['Deny'],
    matchResources: { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': NAMESPACE } } },
  });
}

/** Rejects the creation of pods with these names. */
export const rejectPods = (...names: string[]): Promise<void> => reject('pods', `object.metadata.name in ${JSON.stringify(names)}`);

export const removePolicy = (): Promise<string> =>
  kubectl(['delete', `validatingadmissionpolicybinding/${NAME}`, `validatingadmissionpolicy/${NAME}`, '--ignore-not-found']);

/** Ends `rejectPods`. Kubernetes doubles its delay with each rejection, up to 1000 s, but retries after any change. */
export async function admitPods(): Promise<void> {
  await removePolicy();
  await sleep(ENFORCED_SECONDS);
  await kubectl(['annotate', 'statefulsets', '--all', '--overwrite', `retry=${Date.now()}`]);
}
