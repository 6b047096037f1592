import { Chart, Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { AWAIT_SERVERS, RECORD_MIGRATION } from '../../analysis/updates';
import { Kube, emit } from '../../core/manifest';
import { ContainerKind, HelperOptions, resolveResources } from '../../pod';
import { entryPoints, withImports } from '../../pod/config';
import type { BindingContent, IConnectable } from '../../pod/network';
import {
  JobWorkload, Permission, ProgramPodProps, RunProps, TOKEN_PATH, emitRights, readsReports, tokenSources,
} from '../../workload';
import { OrderedMigration, objectsOf } from './ordering-strategy';

const TOOL: ContainerKind = { kind: 'tools', cpu: '20m', cpuLimit: '500m', memory: Size.mebibytes(64) };
const TOOLS_PATH = '/etc/await-servers';
const TOKEN_VOLUME = 'await-servers-token';
/** The bindings of other servers than this library's that a migration waits for. */
const DATABASES = ['postgresql', 'mysql'];
/** A sidecar, which may start after the wait. */
const LOOPBACK = /^(localhost|127\.[\d.]+|::1)$/;

/** An entry of the settings of await_servers.py. */
interface Server {
  readonly host: string;
  readonly port: number;
  /** The StatefulSet whose controller must have finished its apply. */
  readonly statefulSet?: string;
}

/** Starts the command of a migration at most once, and only when its servers are ready. */
export class SingleAttempt {
  private readonly servers: Server[] = [];

  public constructor(private readonly migration: OrderedMigration) {}

  /**
   * Fails the Job with each pod in which the command may have started. Only the others count as `retries`. The first
   * rule that matches decides, so the user's rules come last. `isRecorded`: whether the pod has the gate's container.
   */
  public limit(run: RunProps, container: string, isRecorded: boolean): RunProps {
    const hasEnded = (containerName: string): object =>
      ({ action: 'FailJob', onExitCodes: { containerName, operator: 'NotIn', values: [0] } });
    const rules = [
      hasEnded(container),
      // no rule can match the command's exit code 0, but this container has an exit code only after it
      ...isRecorded ? [hasEnded(RECORD_MIGRATION)] : [],
      // a kubelet resets this condition with its last report, so the node was lost, and nothing is known
      { action: 'FailJob', onPodConditions: [{ type: 'PodReadyToStartContainers', status: 'True' }] },
      ...run.policy?.podFailurePolicy?.rules ?? [],
    ] as k8s.PodFailurePolicyRule[];
    return { ...run, policy: { ...run.policy, podFailurePolicy: { rules } } };
  }

  /** Adds the init container that waits, before those of the user. */
  public adapt(pods: ProgramPodProps): ProgramPodProps {
    const { construct, toolsImage } = this.migration;
    const container: HelperOptions = {
      name: AWAIT_SERVERS,
      role: 'init',
      sharesAll: false,
      image: toolsImage,
      command: ['python3', `${TOOLS_PATH}/await_servers.py`, `${TOOLS_PATH}/servers.json`],
      mounts: [
        { volume: AWAIT_SERVERS, path: TOOLS_PATH, readOnly: true },
        { volume: TOKEN_VOLUME, path: TOKEN_PATH, readOnly: true },
      ],
      resources: resolveResources(construct, undefined, TOOL, { prop: `resources of ${AWAIT_SERVERS}` }),
    };
    return { ...pods, helpers: [container, ...pods.helpers ?? []] };
  }

  /** Creates the files of that container. Called after the Job is created. */
  public apply({ job, pod, labels }: JobWorkload): void {
    const name = `${job.name}-await`;
    const programs = withImports(entryPoints('jobs', 'await_servers'));
    emit(this.migration.construct, 'Await', Kube.ConfigMap, {
      metadata: { name, labels: labels.all },
      props: () => ({ data: { ...programs, 'servers.json': `${JSON.stringify(this.servers, undefined, 2)}\n` } }),
      fields: ['data'],
    });
    pod.addVolume({ name: AWAIT_SERVERS, configMap: { name } });
    pod.addVolume({ name: TOKEN_VOLUME, projected: { sources: tokenSources(), defaultMode: 0o440 } });
  }

  /** Waits for a target too, if it is a database, or a broker or store of this library. */
  public connect({ job, pod, labels, networkPolicy }: JobWorkload, target: IConnectable): void {
    const { construct, check } = this.migration;
    const { facts } = target.endpoint._resolve(check, construct, true);
    const { type, host, port } = facts?.entries ?? {};
    if (!facts || !(facts.server || DATABASES.includes(type)) || !host || !port || LOOPBACK.test(host)) {
      return;
    }
    const statefulSet = this.statefulSetOf(facts);
    if (statefulSet !== undefined && !this.servers.some((server) => server.statefulSet === statefulSet)) {
      const permissions: Permission[] = [
        { apiGroup: 'apps', resource: 'statefulsets', verbs: ['get'], names: [statefulSet] }, readsReports(statefulSet),
      ];
      const scope = new Construct(construct, `Await-${statefulSet}`);
      emitRights(scope, `${job.name}-await-${statefulSet}`, labels, permissions, pod.identity.serviceAccount);
      networkPolicy._allowApiServer();
    }
    this.servers.push({ host, port: Number(port), statefulSet });
  }

  /** A Role can't name the objects of another namespace. */
  private statefulSetOf({ server }: BindingContent): string | undefined {
    const isHere = server !== undefined && Chart.of(server).namespace === Chart.of(this.migration.construct).namespace;
    return isHere ? objectsOf(server).find(({ kind }) => kind === 'StatefulSet')?.name : undefined;
  }
}
