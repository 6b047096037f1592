import type { Exemption } from '../core';
import { ImagePullPolicy, PodTemplate, digestExemptions, pullExemptions, userExemptions } from '../pod';
import type { ResolvedAccount } from './account';
import { templateOf } from './foreign-pod';
import type { Permission } from './service-account';

/** checkov's check that Secrets are mounted as files, which is safer than environment variables. */
const SECRET_VARIABLES = 'CKV_K8S_35';
const FROM_VARIABLE: Exemption = { checkov: SECRET_VARIABLES, reason: 'the program takes it from a variable' };
const TOKEN: Exemption = { checkov: 'CKV_K8S_38', reason: 'calls the API server with its token' };
const LOGIN: Exemption = { ...TOKEN, reason: 'logs in to other services with its token' };

interface ExemptedProps {
  readonly permissions?: Permission[];
  readonly account?: ResolvedAccount;
  readonly exemptions?: Exemption[];
}

/** Returns the linter exemptions of a workload: those that follow from its pods, and those in its props. */
export function workloadExemptions(pod: PodTemplate, { permissions, account, exemptions = [] }: ExemptedProps): Exemption[] {
  return [
    ...pod.exemptions,
    ...(callsApiServer(permissions) || account?.callsApiServer ? [TOKEN] : account?.mountToken ? [LOGIN] : []),
    ...exemptions,
    ...(pod.hasSecretVariables && !exemptions.some(({ checkov }) => checkov === SECRET_VARIABLES) ? [FROM_VARIABLE] : []),
  ];
}

/** Returns the exemptions that can be derived from a patched pod template. For other findings, the patch must provide its own. */
export function patchedExemptions(manifest: any): Exemption[] {
  const { containers = [], initContainers = [], securityContext = {}, automountServiceAccountToken } = templateOf(manifest)?.spec ?? {};
  const all: any[] = [...initContainers, ...containers];
  const hasSecrets = all.some(({ env = [], envFrom = [] }) =>
    env.some(({ valueFrom }: any) => valueFrom?.secretKeyRef !== undefined) || envFrom.some(({ secretRef }: any) => secretRef !== undefined));
  const ids: number[] = [securityContext, ...all.map((container) => container.securityContext ?? {})]
    .flatMap(({ runAsUser, runAsGroup }) => [runAsUser, runAsGroup]).filter((id) => id !== undefined);
  return [
    ...userExemptions(Math.min(...ids)),
    ...all.flatMap(({ imagePullPolicy }) => pullExemptions(imagePullPolicy ?? ImagePullPolicy.ALWAYS)),
    ...digestExemptions(...all.map(({ image = '' }) => image)),
    ...(automountServiceAccountToken === true ? [TOKEN] : []),
    ...(hasSecrets ? [FROM_VARIABLE] : []),
  ];
}

/** Whether the pods need a ServiceAccount token. */
export function callsApiServer(permissions: Permission[] = []): boolean {
  return permissions.length > 0;
}
