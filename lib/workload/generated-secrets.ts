import { Duration, Size } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { join } from 'path';
import { Files, SharedPrograms, emitVersionedFiles, referenceTo, script } from '../pod/config';
import { Exemption, Labels, exemptionAnnotations } from '../core';
import { Names } from '../core/manifest';
import { NetworkPolicy } from '../pod/network';
import { ContainerKind, HostSpread, PodOptions, PodTemplate, ResolvedResources, resolveSecurity } from '../pod';
import { emitNamedByTemplate } from './hashed-job';
import { emitServiceAccount } from './service-account';

/** The image for the library's Python programs: the Job that generates Secrets, and the controller of an engine. */
export interface ToolsImage {
  /** The image, with a tag or a digest. */
  readonly image: string;

  /** The user id of the programs, unless `PatternDefaults` sets one. They write only to /tmp and /dev/shm. */
  readonly user: number;

  /**
   * The command that runs a Python file: `['python3']`, or `['mysqlsh', '--no-defaults', '--py', '-f']`. Requires Python 3.9 or newer with its
   * standard library.
   *
   * @default ['python3']
   */
  readonly interpreter?: string[];

  /**
   * The memory that a program needs in this interpreter. It replaces smaller defaults of the controller and the Jobs, also from `PatternDefaults`.
   *
   * @default Size.mebibytes(32)
   */
  readonly memory?: Size;
}

/** Python needs 10 MiB, and about twice as much with the programs and a client. */
export const MIN_TOOL_MEMORY = Size.mebibytes(32);

/**
 * The official Python image, with a user id that images and nodes don't use. It is part of the pod template of each `Migration`: changing it would
 * run all migrations again, so it is fixed within a major version of the library.
 */
export const PYTHON: Required<ToolsImage> = {
  image: 'docker.io/library/python:3.13.9-alpine3.22', user: 10001, interpreter: ['python3'], memory: MIN_TOOL_MEMORY,
};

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
  readonly tools: Required<ToolsImage>;
  readonly partOf?: string;
  /** Additional labels of the Job and its objects. */
  readonly labels?: { [label: string]: string };
  /** The settings of the Job's pod. */
  readonly pod: PodOptions;
  readonly secrets: GeneratedSecret[];
  /** The requests and limits of the Job. */
  readonly resources: ResolvedResources;
  /** The programs of the database or broker that the Secrets belong to. */
  readonly programs?: SharedPrograms;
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
const PROGRAMS = join(__dirname, 'programs');

/** Returns the programs that generate Secrets. Controllers also use them, to recreate a Secret. */
export function secretPrograms(): Files {
  return { ...commonPrograms(), ...programsCalled('derived_keys.py', 'generated_secrets.py') };
}

/** The modules that all Python programs import. */
export function commonPrograms(): Files {
  return programsCalled('http_client.py', 'kube_api.py', 'log_once.py', 'retries.py');
}

/** Returns the modules that all controllers of StatefulSets import, by file name. */
export function controllerPrograms(): Files {
  return programsCalled('apply_status.py', 'quantities.py', 'status_report.py');
}

function jobPrograms(main: string): Files {
  return { ...secretPrograms(), ...programsCalled(main) };
}

function programsCalled(...files: string[]): Files {
  return Object.fromEntries(files.map((file) => [file, script(PROGRAMS, file)]));
}

function mainProgram({ secrets }: GeneratedSecretsProps): string {
  return secrets.some(({ labels }) => labels !== undefined) ? 'labelled_secrets.py' : 'generated_secrets.py';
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
    const configMap = emitVersionedFiles(this, 'ConfigMap', { name, labels: labels.all }, { data });
    const { programs = new SharedPrograms(this, 'secrets') } = props;
    const sources = [{ configMap: referenceTo(configMap) }, ...programs.sourcesFor('credentials', jobPrograms(mainProgram(props)))];
    this.networkPolicy = new NetworkPolicy(this, 'NetworkPolicy', { name, labels });
    this.networkPolicy._allowApiServer();
    Names.of(this).select(this, labels.selector);
    props.secrets.forEach((secret) => Names.of(this).claim(this, { kind: 'core/Secret', name: secret.name, creator: 'a Job creates' }));
    this.job = this.emitJob(name, labels, sources, props);
  }

  private emitJob(name: string, labels: Labels, sources: k8s.VolumeProjection[], props: GeneratedSecretsProps): ApiObject {
    const { user, ...groups } = resolveSecurity(this, 'security', undefined, props.tools.user);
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
    pod.addContainer({
      name: 'credentials',
      image: props.tools.image,
      command: [...props.tools.interpreter, `/etc/credentials/${mainProgram(props)}`, '/etc/credentials/secrets.json'],
      resources: props.resources,
    });
    pod.addVolume({ name: 'credentials', projected: { sources } }, { volume: 'credentials', path: '/etc/credentials', readOnly: true });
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
