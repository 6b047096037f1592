import { Chart, Lazy, Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { emitFiles, entryPoints, withImports } from '../../pod/config';
import { Check, quote, tidy } from '../../core';
import { IGNORE_HEALTH, Names, changeLate } from '../../core/manifest';
import { ContainerKind, ContainerOptions, HelperOptions, resolveResources } from '../../pod';
import { JobWorkload, NO_PRUNING, Permission, ProgramPodProps, TOKEN_PATH, tokenSources } from '../../workload';
import { OrderedMigration, OrderingStrategy, RelatedWorkload, objectsOf } from './ordering-strategy';

const TOOLS_PATH = '/etc/migration';
const TOOL: ContainerKind = { kind: 'tools', cpu: '20m', cpuLimit: '500m', memory: Size.mebibytes(64) };
/** The label that the Job controller sets on its pods. */
const JOB_LABEL = 'batch.kubernetes.io/job-name';
const DEFAULT_CONTAINER = 'kubectl.kubernetes.io/default-container';

/**
 * Orders pods without a deployment tool. Pods that need a migration read an environment variable from a key of a ConfigMap, and the kubelet starts no
 * container while that key is missing. The last container of the migration writes the key. A migration that follows a rollout waits in an init
 * container until the Deployments that are annotated with its Job have no old pods.
 */
export class Gate implements OrderingStrategy {
  public constructor(private readonly migration: OrderedMigration) {
    const { construct, check, before, after } = migration;
    const here = Chart.of(construct).namespace;
    for (const other of [...before, ...after]) {
      const there = Chart.of(other.construct).namespace;
      check.that(here === there, `${other.prop} is in the namespace ${quote(there)}, and the migration in ${quote(here)}: a gate works only within a namespace, so put both in the same one`);
    }
    // the gate names the migration's Job in the template, and so in the name, of the job that waits
    check.each(before, ({ prop, keepsTemplate }) => check.that(!keepsTemplate,
      `${prop} is a OneOffJob, which would run again whenever the migration does, also after an update of the library: `
      + 'if it has finished, remove it from the program. Otherwise use a BootstrapJob, or set its rerunOnUpgrade'));
  }

  public adapt(pods: ProgramPodProps): ProgramPodProps {
    const { check, before, after } = this.migration;
    checkNoHooks(check, pods.container, before.length > 0);
    const { account = { annotations: {}, permissions: [], callsApiServer: false } } = pods;
    const tools = [...(after.length > 0 ? [this.tool('await-rollout', 'init')] : []), ...(before.length > 0 ? [this.tool('record-migration', 'last')] : [])];
    return {
      ...pods,
      helpers: [...tools, ...pods.helpers ?? []],
      account: { ...account, permissions: [...account.permissions, ...this.permissions(pods.name)] },
      podAnnotations: { ...pods.podAnnotations, ...(before.length > 0 ? { [DEFAULT_CONTAINER]: pods.container.name } : {}) },
    };
  }

  public apply(workload: JobWorkload): void {
    const { construct, before, after } = this.migration;
    const { job, pod, networkPolicy } = workload;
    const jobName = (): string => job.toJson().metadata.name;
    const configMap = doneName(job.name);
    emitFiles(construct, 'Tools', toolsName(job.name), workload.labels, withImports(this.files(job.name)));
    pod.addVolume({ name: 'tools', configMap: { name: toolsName(job.name) } });
    pod.addVolume({ name: 'api-token', projected: { sources: tokenSources(), defaultMode: 0o440 } });
    networkPolicy._allowApiServer();
    if (before.length > 0) {
      Names.of(construct).claim(construct, { kind: 'core/ConfigMap', name: configMap, creator: 'a Job creates' });
    }
    for (const other of before) {
      const name = `AFTER_${job.name.replace(/-/g, '_').toUpperCase()}`;
      other.pod.addGate(name, (): k8s.EnvVar => ({ name, valueFrom: { configMapKeyRef: { name: configMap, key: jobName() } } }));
    }
    after.forEach(({ object }) => object.metadata.addAnnotation(followedBy(job.name), Lazy.any({ produce: jobName })));
    // A failed Job isn't pruned, so it would keep its Application degraded after the correction.
    if (before.some((other) => other.object.chart === job.chart && showsWait(other))) {
      changeLate(job, (manifest) => {
        const annotations = { ...IGNORE_HEALTH, ...manifest.metadata?.annotations };
        manifest.metadata = tidy({ ...manifest.metadata, annotations }, true);
      });
    }
  }

  private tool(name: string, role: HelperOptions['role']): HelperOptions {
    const { construct, toolsImage } = this.migration;
    const program = `${name.replace('-', '_')}.py`;
    return {
      name, role, sharesAll: false,
      image: toolsImage,
      command: ['python3', `${TOOLS_PATH}/${program}`, `${TOOLS_PATH}/${program.replace('.py', '.json')}`],
      env: [{ name: 'JOB', valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: `metadata.labels['${JOB_LABEL}']` } } }],
      mounts: [{ volume: 'tools', path: TOOLS_PATH, readOnly: true }, { volume: 'api-token', path: TOKEN_PATH, readOnly: true }],
      resources: resolveResources(construct, undefined, TOOL, { prop: `resources of ${name}` }),
    };
  }

  private permissions(name: string): Permission[] {
    const { before, after } = this.migration;
    return [
      // server-side apply creates the ConfigMap, so `create` can be limited to its name
      ...(before.length > 0 ? [{ apiGroup: '', resource: 'configmaps', verbs: ['create', 'patch'], names: [doneName(name)] }] : []),
      ...(after.length > 0 ? [{ apiGroup: 'apps', resource: 'deployments', verbs: ['get'], names: after.map(({ object }) => object.name) }] : []),
    ];
  }

  private files(name: string): { [file: string]: string } {
    const { before, after } = this.migration;
    const settings = (content: object) => `${JSON.stringify(content, undefined, 2)}\n`;
    return {
      ...(before.length === 0 ? {} : {
        ...entryPoints('jobs', 'record_migration'),
        'record_migration.json': settings({ name: doneName(name), annotations: NO_PRUNING }),
      }),
      ...(after.length === 0 ? {} : {
        ...entryPoints('jobs', 'await_rollout'),
        'await_rollout.json': settings({ deployments: after.map(({ object }) => object.name), annotation: followedBy(name) }),
      }),
    };
  }
}

/** Whether a workload always has a pod that waits for the migration. KEDA can scale to zero. */
function showsWait({ construct, hasPods = false }: RelatedWorkload): boolean {
  return hasPods && !objectsOf(construct).some(({ kind }) => kind === 'ScaledObject');
}

/** With `before`, the main container runs as an init container, for which Kubernetes allows no lifecycle hooks. */
function checkNoHooks(check: Check, { preStop, postStart }: ContainerOptions, isAwaited: boolean): void {
  const hasHooks = postStart !== undefined || preStop?.command !== undefined || (preStop?.sleepSeconds ?? 0) > 0;
  check.that(!isAwaited || !hasHooks, 'lifecycle has hooks, but a migration with before runs as an init container, which cannot have them: leave out postStart, preStopCommand and preStopSleep');
}

/** The name of the ConfigMap that records completed migrations. */
function doneName(name: string): string {
  return `${name}-done`;
}

function toolsName(name: string): string {
  return `${name}-tools`;
}

/** The annotation of a Deployment with the name of the Job that waits for its rollout. */
function followedBy(name: string): string {
  return `cdk8s-patterns/followed-by-${name}`;
}
