import { readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { transformSync } from '@swc/core';
import { NAMESPACE, OUTSIDE, apply, find, isReady, kubectl, waitFor } from './cluster';
import { ExecSession } from './exec-session';

/** Default image of the load programs: any with Node 20 and the package `pg` in /app/node_modules. */
export const LOAD_IMAGE = process.env.E2E_LOAD_IMAGE ?? 'ghcr.io/cdk8s-patterns/shop-api:1.0.0';

const PROGRAMS = join(__dirname, '../load');
/** The NATS client of the example's worker. */
const NATS = join(__dirname, '../../../apps/events/worker/nats.js');
const LEDGER = join(__dirname, '../../../lib/cli/commands/prove/ledger');
const CONFIG_MAP = 'e2e-load';
/** The client pod of the tests. */
export const CLIENT = 'e2e-client';
/** The user of the pods: Pod Security `restricted` rejects root. */
const USER = 1000;

/** Options of a pod of the suite. */
export interface PodOptions {
  readonly env?: Record<string, string>;
  readonly labels?: Record<string, string>;
  readonly namespace?: string;
  /** Runs only on this node. */
  readonly node?: string;
  /** Runs on any node but this one. */
  readonly notOnNode?: string;
  /** Uses the PID namespace of the node. */
  readonly hostPid?: boolean;
  /** Uses the network of the node. */
  readonly hostNetwork?: boolean;
  readonly user?: number;
  /** The Secret with credentials to mount. */
  readonly credentials?: string;
  /** The claim to mount at /claim. */
  readonly claim?: string;
  readonly image?: string;
  /** CPU request. */
  readonly cpu?: string;
  /** Further fields and volumes of the pod. */
  readonly spec?: Record<string, any>;
}

/** The files of `/load`: the load programs, and the ledger of `cdk8s-patterns prove` as JavaScript. */
export function loadPrograms(): Record<string, string> {
  const files = [...[PROGRAMS, LEDGER].flatMap((folder) => readdirSync(folder).map((file) => join(folder, file))), NATS];
  const compiled = (source: string): string =>
    transformSync(source, { swcrc: false, module: { type: 'commonjs' }, jsc: { parser: { syntax: 'typescript' }, target: 'es2022' } }).code;
  return Object.fromEntries(files.map((file) => {
    const source = readFileSync(file, 'utf8');
    return file.endsWith('.ts') ? [`${basename(file, '.ts')}.js`, compiled(source)] : [basename(file), source];
  }));
}

/** Creates the ConfigMaps with the load programs. */
export async function installPrograms(): Promise<void> {
  const data = loadPrograms();
  for (const namespace of [NAMESPACE, OUTSIDE]) {
    await apply(JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: CONFIG_MAP, namespace }, data }), '-n', namespace);
  }
}

function affinity({ node, notOnNode }: PodOptions): object | undefined {
  if (!node && !notOnNode) return undefined;
  const match = { key: 'kubernetes.io/hostname', operator: node ? 'In' : 'NotIn', values: [node ?? notOnNode] };
  return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [match] }] } } };
}

function manifest(name: string, command: string[], options: PodOptions): object {
  const { namespace = NAMESPACE, env = {}, labels = {}, credentials, claim, image = LOAD_IMAGE, user = USER } = options;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace, labels },
    spec: {
      ...options.spec,
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 0,
      hostPID: options.hostPid,
      hostNetwork: options.hostNetwork,
      affinity: affinity(options),
      securityContext: { runAsNonRoot: true, runAsUser: user, runAsGroup: user, seccompProfile: { type: 'RuntimeDefault' } },
      containers: [{
        name: 'main',
        image,
        imagePullPolicy: 'IfNotPresent',
        command,
        env: Object.entries({ NODE_PATH: '/app/node_modules', CREDENTIALS: '/credentials', ...env }).map(([key, value]) => ({ name: key, value })),
        securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ['ALL'] } },
        resources: { requests: { cpu: options.cpu ?? '50m', memory: '64Mi' }, limits: { memory: '512Mi' } },
        volumeMounts: [
          { name: 'programs', mountPath: '/load', readOnly: true },
          ...(credentials ? [{ name: 'credentials', mountPath: '/credentials', readOnly: true }] : []),
          ...(claim ? [{ name: 'claim', mountPath: '/claim', readOnly: true }] : []),
        ],
      }],
      volumes: [
        ...options.spec?.volumes ?? [],
        { name: 'programs', configMap: { name: CONFIG_MAP } },
        ...(credentials ? [{ name: 'credentials', secret: { secretName: credentials } }] : []),
        ...(claim ? [{ name: 'claim', persistentVolumeClaim: { claimName: claim } }] : []),
      ],
    },
  };
}

/** Starts a pod without a controller, and replaces an existing one of that name. */
export async function startPod(name: string, command: string[], options: PodOptions = {}): Promise<void> {
  const namespace = options.namespace ?? NAMESPACE;
  await stopPod(name, namespace);
  await apply(JSON.stringify(manifest(name, command, options)), '-n', namespace);
  await waitFor(`the pod ${name}`, 60, async () => {
    const pod = await find(`pod/${name}`, '-n', namespace);
    return pod && isReady(pod);
  });
}

export const stopPod = (name: string, namespace = NAMESPACE): Promise<string> =>
  kubectl(['delete', 'pod', name, '-n', namespace, '--ignore-not-found', '--force', '--grace-period=0']);

/** The command of an idle pod. */
export const IDLE = ['node', '-e', 'setInterval(() => {}, 1e6)'];

/** The labels of pods that the app's network policies allow. */
export const LOAD_LABELS = { 'app.kubernetes.io/name': 'load' };

/** Timeouts for a report, and for other actions such as reading all rows. */
const REPORTED_SECONDS = 60;
const ANSWERED_SECONDS = 300;

/** With a smaller share of a busy node, a load measures its own delays. */
const LOAD_CPU = '150m';

/** A load program that runs in its own pod. */
export class Load<Report> {
  static async start<R>(name: string, program: string, options: PodOptions): Promise<Load<R>> {
    await startPod(name, ['node', `/load/${program}`], { labels: LOAD_LABELS, cpu: LOAD_CPU, ...options });
    const load = new Load<R>(name, options.namespace ?? NAMESPACE);
    await waitFor(`the program in ${name}`, 30, () => load.report());
    return load;
  }

  private readonly session: ExecSession;

  private constructor(readonly name: string, private readonly namespace: string) {
    this.session = new ExecSession(name, namespace);
  }

  /** Calls an action of the program's control server. */
  call = <T>(action: string, ...parameters: string[]): Promise<T> => this.session.call<T>(action, parameters, ANSWERED_SECONDS);

  /** Ends the current window and starts a new one. */
  mark = (label: string): Promise<unknown> => this.call('mark', `label=${label}`);

  report = (): Promise<Report> => this.session.call<Report>('report', [], REPORTED_SECONDS);

  async stop(): Promise<void> {
    this.session.close();
    await stopPod(this.name, this.namespace);
  }
}
