import { Check, quote } from '../core';
import type { Right } from './right';

/** Options of a ServiceAccount with a cloud workload identity. */
export interface CloudAccountOptions {
  /**
   * RBAC permissions in the cluster. They use a separate token from the cloud identity.
   *
   * @default - none
   */
  readonly rights?: Right[];

  /**
   * Whether the pods get the token of the ServiceAccount even without `rights` (`automountServiceAccountToken`).
   *
   * @default false
   */
  readonly mountToken?: boolean;

  /**
   * Additional annotations of the ServiceAccount.
   *
   * @default - none
   */
  readonly extraAnnotations?: { [annotation: string]: string };
}

/** Options of `Account.azure()`. */
export interface AzureAccountOptions extends CloudAccountOptions {
  /**
   * The tenant that the identity is in.
   *
   * @default - the tenant of the cluster
   */
  readonly tenantId?: string;
}

/** The settings that a cloud's workload identity requires. */
export interface CloudIdentity {
  readonly annotations: { [key: string]: string };
  /** The pod labels that the identity provider requires. */
  readonly podLabels?: { [label: string]: string };
  /** The endpoints on the node that provide cloud credentials. */
  readonly agents?: Agent[];
  check(check: Check, prop: string): void;
}

/** A node-local endpoint that provides credentials. */
export interface Agent {
  readonly cidr: string;
  readonly port: number;
}

/** @see https://docs.aws.amazon.com/IAM/latest/UserGuide/reference-arns.html */
const ROLE_ARN = /^arn:aws(-[a-z]+)*:iam::\d{12}:role\/[\w+=,.@/-]{1,576}$/;
/** @see https://cloud.google.com/iam/docs/service-accounts-create */
const SERVICE_ACCOUNT = /^[a-z][-a-z0-9]{4,28}[a-z0-9]@[a-z0-9][-a-z0-9.]{3,80}[a-z0-9]\.iam\.gserviceaccount\.com$/;
const GUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;

/** @see https://docs.aws.amazon.com/eks/latest/userguide/pod-id-how-it-works.html */
const EKS_AGENTS: Agent[] = [{ cidr: '169.254.170.23/32', port: 80 }, { cidr: 'fd00:ec2::23/128', port: 80 }];
/** The metadata server of a node, without Dataplane V2 and with it. @see https://cloud.google.com/kubernetes-engine/docs/how-to/workload-identity */
const GKE_METADATA: Agent[] = [{ cidr: '169.254.169.252/32', port: 988 }, { cidr: '169.254.169.254/32', port: 80 }];

/** An AWS IAM role. EKS injects a token that is valid only for this purpose. @see https://docs.aws.amazon.com/eks/latest/userguide/iam-roles-for-service-accounts.html */
export function awsRole(roleArn: string): CloudIdentity {
  return {
    annotations: { 'eks.amazonaws.com/role-arn': roleArn },
    check: (check, prop) => check.that(typeof roleArn === 'string' && ROLE_ARN.test(check.resolved(roleArn)),
      () => `${prop}: the role must be an ARN such as 'arn:aws:iam::123456789012:role/api', got ${quote(check.resolved(roleArn))}`),
  };
}

/** EKS Pod Identity, which needs no annotation: it associates the ServiceAccount by name. */
export function eksPodIdentity(): CloudIdentity {
  return { annotations: {}, agents: EKS_AGENTS, check: () => undefined };
}

/** A Google Cloud IAM service account. */
export function gcpServiceAccount(email: string): CloudIdentity {
  return {
    annotations: { 'iam.gke.io/gcp-service-account': email },
    agents: GKE_METADATA,
    check: (check, prop) => check.that(typeof email === 'string' && SERVICE_ACCOUNT.test(check.resolved(email)),
      () => `${prop}: the service account must be an address such as 'api-shop@my-project.iam.gserviceaccount.com', got ${quote(check.resolved(email))}`),
  };
}

/** A managed identity or an application. @see https://azure.github.io/azure-workload-identity/docs/topics/service-account-labels-and-annotations.html */
export function azureClient(clientId: string, tenantId?: string): CloudIdentity {
  return {
    annotations: { 'azure.workload.identity/client-id': clientId, ...(tenantId === undefined ? {} : { 'azure.workload.identity/tenant-id': tenantId }) },
    podLabels: { 'azure.workload.identity/use': 'true' },
    check: (check, prop) => {
      for (const [what, id] of [['client', clientId], ['tenant', tenantId]].filter(([name, given]) => name === 'client' || given !== undefined)) {
        check.that(typeof id === 'string' && GUID.test(check.resolved(id)), () => `${prop}: the ${what}'s id must be one such as '6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b', got ${quote(check.resolved(id))}`);
      }
    },
  };
}
