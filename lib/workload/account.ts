import { Check, StructName, checkAnnotations, copyOf } from '../core';
import {
  Agent, AzureAccountOptions, CloudAccountOptions, CloudIdentity, awsRole, azureClient, eksPodIdentity, gcpServiceAccount,
} from './cloud-identity';
import { Right, permission, warnOfNamedCreate } from './right';
import type { Permission } from './service-account';

/** The ServiceAccount of a workload, with its RBAC permissions and cloud workload identity. */
export class Account {
  /**
   * A new ServiceAccount with RBAC permissions: a Role, or a ClusterRole for `clusterWide` rights, and its binding. The pods get a token, and their
   * NetworkPolicy allows connections to the API server.
   */
  public static withRights(rights: Right[]): Account {
    return new Account(copyOf(rights));
  }

  /**
   * A new ServiceAccount that assumes an AWS IAM role through the OpenID provider of an EKS cluster (IRSA).
   *
   *     Account.aws('arn:aws:iam::123456789012:role/api')
   *
   * EKS injects a token, which the pods exchange at `sts.<region>.amazonaws.com`. Connect them to that host.
   */
  public static aws(roleArn: string, options: CloudAccountOptions = {}): Account {
    return Account.ofCloud(awsRole(roleArn), options);
  }

  /** A new ServiceAccount for EKS Pod Identity, which associates it by name and namespace. The pods may connect to the agent on their node. */
  public static eksPodIdentity(options: CloudAccountOptions = {}): Account {
    return Account.ofCloud(eksPodIdentity(), options);
  }

  /**
   * A new ServiceAccount that impersonates a Google Cloud IAM service account through GKE Workload Identity. The pods may connect to the metadata
   * server of their node.
   *
   *     Account.gcp('api-shop@my-project.iam.gserviceaccount.com')
   */
  public static gcp(serviceAccount: string, options: CloudAccountOptions = {}): Account {
    return Account.ofCloud(gcpServiceAccount(serviceAccount), options);
  }

  /**
   * A new ServiceAccount for Azure Workload Identity, with the client id of a managed identity or an application.
   *
   *     Account.azure('6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b')
   *
   * The cluster injects a token, which the pods exchange at `login.microsoftonline.com`. Connect them to that host.
   */
  public static azure(clientId: string, options: AzureAccountOptions = {}): Account {
    return Account.ofCloud(azureClient(clientId, copyOf(options)?.tenantId), options, 'AzureAccountOptions');
  }

  /** A new ServiceAccount with annotations, for other identity providers. */
  public static withAnnotations(annotations: { [key: string]: string }, options: CloudAccountOptions = {}): Account {
    return new Account([], copyOf(annotations), undefined, undefined, copyOf(options));
  }

  /**
   * A new ServiceAccount without permissions whose token is mounted (`automountServiceAccountToken`), to log in to a service such as Vault. The
   * NetworkPolicy stays closed to the API server.
   */
  public static withToken(): Account {
    return Account.withAnnotations({}, { mountToken: true });
  }

  /**
   * An existing ServiceAccount (`serviceAccountName`). With `mountToken`, the pods get its token (`automountServiceAccountToken`) and may connect to
   * the API server.
   */
  public static existing(name: string, mountToken = false): Account {
    return new Account([], {}, { name, mountToken });
  }

  private static ofCloud(identity: CloudIdentity, options: CloudAccountOptions, struct?: StructName): Account {
    return new Account([], identity.annotations, undefined, identity, copyOf(options), struct);
  }

  private constructor(
    private readonly rights: Right[],
    private readonly annotations: { [key: string]: string } = {},
    private readonly existing?: { readonly name: string; readonly mountToken: boolean },
    private readonly identity?: CloudIdentity,
    private readonly options: CloudAccountOptions = {},
    private readonly struct: StructName = 'CloudAccountOptions',
  ) {}

  /**
   * Checks the account. `prop` is its name in error messages.
   *
   * @internal
   */
  public _resolve(check: Check, prop: string): ResolvedAccount {
    const { existing } = this;
    if (existing !== undefined) {
      check.objectName(`${prop}: the ServiceAccount's name`, existing.name);
      check.boolean(`${prop}: mountToken`, existing.mountToken);
    }
    this.identity?.check(check, prop);
    const { rights = this.rights, mountToken = false, extraAnnotations: more = {} } = check.props(`${prop}: options`, this.options, this.struct);
    check.map(`${prop}: annotations`, this.annotations);
    for (const [key, value] of Object.entries(this.annotations)) {
      check.qualifiedName(`${prop}: an annotation's name`, key);
      check.string(`${prop}: the annotation ${key}`, value);
    }
    check.boolean(`${prop}: mountToken`, mountToken);
    checkAnnotations(check, `${prop}: extraAnnotations`, more);
    const twice = Object.keys(more).find((key) => Object.keys(this.annotations).includes(key));
    check.that(twice === undefined, `${prop}: the annotation ${twice} is set already: leave it out`);
    const annotations = { ...more, ...this.annotations };
    const permissions: Permission[] = [];
    check.list(`${prop}: rights`, rights, (item, right) => {
      const checked = permission(check, item, right);
      warnOfNamedCreate(check, item, checked);
      permissions.push(checked);
    });
    const callsApiServer = permissions.length > 0 || existing?.mountToken === true;
    const { podLabels, agents } = this.identity ?? {};
    return { existingName: existing?.name, permissions, annotations, podLabels, agents, callsApiServer, mountToken };
  }
}

/** A validated `Account`. */
export interface ResolvedAccount {
  readonly existingName?: string;
  readonly permissions: Permission[];
  readonly annotations: { [key: string]: string };
  /** The pod labels that the identity provider requires. */
  readonly podLabels?: { [label: string]: string };
  /** The endpoints on the node that provide cloud credentials. */
  readonly agents?: Agent[];
  /** Whether the pods need a token and access to the API server. */
  readonly callsApiServer: boolean; /** Whether the pods get a token in any case. */
  readonly mountToken?: boolean;
}
