import { ApiObject, Chart, Size } from 'cdk8s';
import { Construct } from 'constructs';
import { AWAIT_SERVERS } from '../analysis/objects';
import { Check } from '../core';
import { Kube, emit } from '../core/manifest';
import { ContainerKind, HelperOptions, resolveResources } from '../pod';
import { entryPoints, withImports } from '../pod/config';
import type { BindingContent, IConnectable } from '../pod/network';
import {
  JobWorkload, Permission, ProgramPodProps, TOKEN_PATH, emitRights, readsReports, tokenSources,
} from '../workload';

const TOOL: ContainerKind = { kind: 'tools', cpu: '20m', cpuLimit: '500m', memory: Size.mebibytes(64) };
const TOOLS_PATH = '/etc/await-servers';
const TOKEN_VOLUME = 'await-servers-token';
/** The bindings of other servers than this library's that a Job waits for. */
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

/** Starts the pod of a Job only when its servers are ready. */
export class ServerWait {
  private readonly servers: Server[] = [];

  public constructor(private readonly construct: Construct, private readonly toolsImage: string) {}

  /** Adds the init container that waits, before those of the user. */
  public adapt(pods: ProgramPodProps): ProgramPodProps {
    const { construct, toolsImage } = this;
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
    emit(this.construct, 'Await', Kube.ConfigMap, {
      metadata: { name, labels: labels.all },
      props: () => ({ data: { ...programs, 'servers.json': `${JSON.stringify(this.servers, undefined, 2)}\n` } }),
      fields: ['data'],
    });
    pod.addVolume({ name: AWAIT_SERVERS, configMap: { name } });
    pod.addVolume({ name: TOKEN_VOLUME, projected: { sources: tokenSources(), defaultMode: 0o440 } });
  }

  /** Waits for a target too, if it is a database, or a broker or store of this library. Returns whether it is. */
  public connect({ job, pod, labels, networkPolicy }: JobWorkload, target: IConnectable): boolean {
    const { construct } = this;
    const { facts } = target.endpoint._resolve(new Check(construct), construct, true);
    const { type, host, port } = facts?.entries ?? {};
    if (!facts || !(facts.server || DATABASES.includes(type)) || !host || !port || LOOPBACK.test(host)) {
      return false;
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
    return true;
  }

  /** A Role can't name the objects of another namespace. */
  private statefulSetOf({ server }: BindingContent): string | undefined {
    const isHere = server !== undefined && Chart.of(server).namespace === Chart.of(this.construct).namespace;
    return isHere
      ? server.node.findAll().filter(ApiObject.isApiObject).find(({ kind }) => kind === 'StatefulSet')?.name
      : undefined;
  }
}
