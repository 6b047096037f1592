import { Duration, Size } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { entryPoints } from '../pod/config';
import { Exemption, Labels, exemptionAnnotations } from '../core';
import { Names } from '../core/manifest';
import { NetworkPolicy } from '../pod/network';
import { ContainerKind, HostSpread, PodOptions, PodTemplate, ResolvedResources, resolveSecurity } from '../pod';
import { emitNamedByTemplate } from './hashed-job';
import { emitServiceAccount } from './service-account';
import { ToolPod } from './tool-pod';
import type { ToolsImage } from './tools-image';

/** A Secret that is generated in the cluster. */
export interface GeneratedSecret {
  readonly name: string;
  /** The Secret's type. */
  readonly type: string;
  /** The keys that get a random password each. */
  readonly passwords: string[];
  /** The length of each password. Defaults to 32. */
  readonly length?: number;
  /** A value of `SecretFormat`. Defaults to URL-safe characters. */
  readonly format?: string;
  /** The paths that work in `uri`. An existing Secret with another path gets the first. */
  readonly uriPaths?: string[];
  /** The other keys; `{key}` stands for a password, `{namespace}` for the namespace. */
  readonly strings: { [key: string]: string };
  /** The labels by which an operator watches the Secret. */
  readonly labels?: { [label: string]: string };
}

/** The input of the generating program: a Secret with the annotations that protect it from pruning. */
export interface ProtectedSecret extends GeneratedSecret {
  readonly annotations: { [key: string]: string };
}

export interface GeneratedSecretsProps {
  readonly name: string;
  readonly tools?: Required<ToolsImage>;
  readonly partOf?: string;
  /** Additional labels of the Job and its objects. */
  readonly labels?: { [label: string]: string };
  /** The settings of the Job's pod. */
  readonly pod: PodOptions;
  readonly secrets: GeneratedSecret[];
  /** The requests and limits of the Job. */
  readonly resources: ResolvedResources;
}

/**
 * Annotations that keep Argo CD from pruning objects that are created at run time, and so are in no manifest. Generated Secrets also have no labels,
 * so that neither a deletion by label nor Argo CD's label tracking matches them.
 *
 * @see https://argo-cd.readthedocs.io/en/stable/user-guide/sync-options/
 */
export const NO_PRUNING = { 'argocd.argoproj.io/sync-options': 'Prune=false', 'argocd.argoproj.io/compare-options': 'IgnoreExtraneous' };
/** The requests and limits of the Job. */
export const CREDENTIALS_JOB: ContainerKind = { kind: 'tools', cpu: '50m', cpuLimit: '500m', memory: Size.mebibytes(64) };

function mainProgram({ secrets }: GeneratedSecretsProps): string {
  return secrets.some(({ labels }) => labels !== undefined) ? 'labelled_secrets' : 'generated_secrets';
}

/** Generates Secrets once in the cluster, with a Job that has permissions only for these Secrets. */
export class GeneratedSecrets extends Construct {
  public readonly job: ApiObject;
  public readonly networkPolicy: NetworkPolicy;
  public readonly secrets: ProtectedSecret[];

  public constructor(scope: Construct, id: string, props: GeneratedSecretsProps) {
    super(scope, id);
    const name = `${props.name}-credentials`;
    const labels = new Labels(this, {
      instance: props.name, component: 'credentials', product: 'credentials', partOf: props.partOf, extra: props.labels,
    });
    this.secrets = props.secrets.map((secret) => ({ ...secret, annotations: NO_PRUNING }));
    const data = { 'secrets.json': `${JSON.stringify(this.secrets, undefined, 2)}\n` };

    const renamed = props.secrets.filter(({ strings }) => strings.username !== undefined).map((secret) => secret.name);
    emitServiceAccount(this, name, labels, [
      // server-side apply creates the Secrets, so `create` can be limited to their names
      { apiGroup: '', resource: 'secrets', verbs: ['create', 'patch'], names: props.secrets.map((secret) => secret.name) },
      // to update a changed user name in a Secret while keeping its password
      ...(renamed.length > 0 ? [{ apiGroup: '', resource: 'secrets', verbs: ['get'], names: renamed }] : []),
    ]);
    const files = { ...data, ...entryPoints('credentials', mainProgram(props)) };
    const tool = new ToolPod(this, { name, labels, files, product: 'secrets', process: 'credentials', tools: props.tools });
    this.networkPolicy = new NetworkPolicy(this, 'NetworkPolicy', { name, labels });
    this.networkPolicy._allowApiServer();
    Names.of(this).select(this, labels.selector);
    props.secrets.forEach((secret) => Names.of(this).claim(this, { kind: 'core/Secret', name: secret.name, creator: 'a Job creates' }));
    this.job = this.emitJob(name, labels, tool, props);
  }

  private emitJob(name: string, labels: Labels, tool: ToolPod, props: GeneratedSecretsProps): ApiObject {
    const { user, ...groups } = resolveSecurity(this, 'security', undefined, tool.tools.user);
    const pod = new PodTemplate(this, {
      labels,
      serviceAccountName: name,
      mountToken: true,
      user,
      terminationGrace: Duration.seconds(5),
      hostSpread: HostSpread.PREFERRED,
      spreadPerRevision: false,
      options: { ...props.pod, ...groups },
    });
    pod.addContainer({ ...tool.container(`${mainProgram(props)}.py`, `${tool.path}/secrets.json`), resources: props.resources });
    tool.mountIn(pod);
    const template = pod.render();
    const exemptions: Exemption[] = [...pod.exemptions, { checkov: 'CKV_K8S_38', reason: 'creates Secrets with its token' }];
    const metadata = { name, labels: labels.all, annotations: exemptionAnnotations(exemptions) };
    return emitNamedByTemplate(this, 'Resource', metadata, () => ({
      spec: {
        // retried for about an hour, with exponential back-off
        backoffLimit: 12,
        template: { ...template, spec: { ...template.spec!, restartPolicy: 'OnFailure' } },
      },
    }));
  }
}
