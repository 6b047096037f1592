import { KubeObject, typeOf } from '../../analysis/objects';
import { LogRequest, Snapshot, Status, statusOf } from './diagnosis';
import { ClusterReader, Kubectl, resourceOf } from '../cluster';
import { InputError } from '../terminal';

/** Without these, there is no result. Owners come first, so that their pods are at least as new. */
const REQUIRED = ['Deployment.apps', 'StatefulSet.apps', 'ReplicaSet.apps', 'Job.batch', 'Pod'];
const OPTIONAL = [
  'CronJob.batch', 'DaemonSet.apps', 'Service', 'Ingress.networking.k8s.io', 'HTTPRoute.gateway.networking.k8s.io', 'ConfigMap',
  'PersistentVolumeClaim', 'NetworkPolicy.networking.k8s.io', 'CiliumNetworkPolicy.cilium.io', 'Event', 'Cluster.postgresql.cnpg.io',
  'Certificate.cert-manager.io', 'ExternalSecret.external-secrets.io', 'SealedSecret.bitnami.com',
];
/** Enough for an error above a Java stack trace. */
const LOG_OPTIONS = { tailLines: 200, limitBytes: 1_000_000 };
/** The logs that one check reads. */
const MAX_LOGS = 40;

/** What is checked. */
export interface Scope {
  readonly namespaces: string[];
  readonly declared?: KubeObject[];
  readonly rewritten?: string[];
  readonly names?: string[];
  /** Further resources for the snapshot. */
  readonly resources?: string[];
  readonly withLogs: boolean;
}

/** A status, and the snapshot that it is of. */
export interface Reading {
  readonly snapshot: Snapshot;
  readonly status: Status;
}

/** Reads the objects and logs that a status needs. It never writes, and never reads a Secret. */
export class StatusReader {
  private readonly resources: string[];

  constructor(private readonly kubectl: Kubectl, private readonly scope: Scope, private readonly cluster: ClusterReader) {
    const declared = scope.declared ? [...scope.declared.map(resourceOf), 'HorizontalPodAutoscaler.autoscaling'] : [];
    this.resources = [...new Set([...REQUIRED, ...OPTIONAL, ...declared, ...scope.resources ?? []])]
      .filter((resource) => resource !== 'Secret' && this.cluster.serves(resource));
  }

  /** `since`: the start of the wait, if this is one. */
  public async read(since?: number): Promise<Reading> {
    const { namespaces, declared, rewritten, names, withLogs } = this.scope;
    const scope = { since, declared, rewritten, names, flags: this.kubectl.flags };
    let snapshot: Snapshot = { ...scope, now: Date.now(), namespaces: [], live: [], unread: ['Secret'], logs: {} };
    for (const namespace of namespaces) {
      snapshot = await this.withNamespace(snapshot, namespace);
    }
    let status = statusOf(snapshot);
    const addLogs = async (): Promise<void> => {
      if (withLogs && status.missing.logs.length > 0) {
        snapshot = { ...snapshot, logs: { ...snapshot.logs, ...await this.logs(status.missing.logs) } };
        status = statusOf(snapshot);
      }
    };
    await addLogs();
    for (const namespace of status.missing.namespaces) {
      // the diagnosis says so if the namespace of a connected server can't be read
      snapshot = await this.withNamespace(snapshot, namespace).catch(() => snapshot);
      status = statusOf(snapshot);
    }
    if (snapshot.namespaces.length > namespaces.length) {
      // a container is judged only when its servers are known
      await addLogs();
    }
    return { snapshot, status };
  }

  private async withNamespace(snapshot: Snapshot, namespace: string): Promise<Snapshot> {
    const { objects, refusals } = await this.cluster.listPermitted(this.resources, { namespace });
    const forbidden = refusals.map((refusal) => this.cluster.resourceRefusedBy(refusal));
    const fatal = refusals.find((_, i) => REQUIRED.includes(forbidden[i]));
    if (fatal !== undefined) {
      throw new InputError(`the cluster can't be read: ${fatal}: the ClusterRole view has this right`);
    }
    return {
      ...snapshot,
      namespaces: [...snapshot.namespaces, namespace],
      live: [...snapshot.live, ...objects],
      unread: [...snapshot.unread, ...forbidden.map(typeOfResource)],
    };
  }

  /** A log that can't be read is left out: its container may be gone, or the right may be missing. */
  private async logs(requests: LogRequest[]): Promise<Snapshot['logs']> {
    const logs = requests.slice(0, MAX_LOGS).map(async ({ key, namespace, pod, container, previous }) => {
      const log = await this.cluster.log(namespace, pod, { container, previous, ...LOG_OPTIONS }).catch(() => '');
      return [key, log.startsWith('unable to retrieve container logs') ? '' : log];
    });
    return Object.fromEntries(await Promise.all(logs));
  }
}

function typeOfResource(resource: string): string {
  const [kind, ...group] = resource.split('.');
  return typeOf({ apiVersion: `${group.join('.')}/v1`, kind });
}
