import { Duration, Size } from 'cdk8s';
import { Construct } from 'constructs';
import { BACKUP_METRICS } from '../../backup';
import { Check, Labels } from '../../core';
import type { ImportSpec } from '../../engines';
import { ContainerKind, resolveResources } from '../../pod';
import { CA_CERTIFICATE, Connection, NetworkPolicy, SERVICE_BINDING_ROOT, VERIFICATION } from '../../pod/network';
import { Alert, StatelessWorkload, ToolPod, controllerWorkload, runbook, writesReports } from '../../workload';
import { Cluster, toolPodOptions } from '../cluster';
import { addressOf, clientConnection } from '../endpoint';

const TARGET = 'target';
/** Rows are streamed, but pg_dump and psql each hold the largest row a few times. */
const CONTAINER: ContainerKind = { kind: 'tools', cpu: '100m', cpuLimit: '2', memory: Size.mebibytes(512) };
const STALLED: Alert = {
  name: 'PostgresqlImportStalled',
  pendingPeriod: Duration.minutes(15),
  expr: '(max(cdk8s_patterns_import_stalled{selector}) or vector(1)) == 1',
  summary: 'the import doesn\'t continue, and the source may retain WAL: cdk8s-patterns status shows the reason',
  ...runbook('stalled-import'),
};

/** The Deployment `<name>-import`, which runs `dataImport`. It is no part of the controller, because a copy can take hours. */
export class Importer extends Construct {
  private readonly spec: ImportSpec;

  public constructor(scope: Construct, id: string, private readonly cluster: Cluster, ofMembers: NetworkPolicy) {
    super(scope, id);
    const { engine, isHibernated, metadata: { partOf, labels: extra } } = cluster;
    this.spec = engine._postgres!().importSpec();
    const name = `${cluster.name}-import`;
    const labels = new Labels(this, { instance: cluster.name, component: 'import', product: engine.product, partOf, extra });
    const workload = this.createWorkload(name, labels);
    this.connectAsSuperuser(workload, clientConnection(scope, cluster, ofMembers, cluster.logins[0]), TARGET, cluster);
    this.connectSources(workload);
    cluster.metrics?._emitFor(this, { name, labels, ports: [BACKUP_METRICS], networkPolicy: workload.networkPolicy, isHibernated }, [STALLED]);
  }

  private createWorkload(name: string, labels: Labels): StatelessWorkload {
    const { cluster, cluster: { tools, engine: { product } } } = this;
    const tool = new ToolPod(this, { name, labels, tools, product, process: 'import', volume: 'programs', files: this.spec.programs });
    const permissions = [
      ...writesReports(cluster.name),
      { apiGroup: '', resource: 'events', verbs: ['create'] },
    ];
    return controllerWorkload(this, {
      tool,
      isStopped: cluster.isHibernated,
      pod: { ...toolPodOptions(cluster), userName: cluster.spec.userName },
      permissions,
      container: {
        ...tool.container('importer.py', JSON.stringify(this.config())),
        ports: cluster.metrics && [BACKUP_METRICS],
        resources: resolveResources(this, undefined, CONTAINER, { neededMemory: CONTAINER.memory }),
      },
    });
  }

  private config(): object {
    const { spec, cluster, cluster: { logins, metrics } } = this;
    const { sources, cutOver, offline } = cluster.dataImport!;
    const { parameters, localeProps } = cluster.engine._postgres!();
    const server = (folder: string, dbname: string, own?: Cluster) =>
      ({ folder: `${SERVICE_BINDING_ROOT}/${folder}`, parameters: { dbname, ...own && { ...addressAndTls(own), user: spec.superuser } } });
    const usersOf = (name: string): string[] => logins.filter(({ database }) => database === name).map(({ username }) => username);
    return {
      name: cluster.name,
      cutOver,
      offline,
      programs: spec.binaries,
      logins: logins.map(({ username }) => username),
      parameters: Object.keys(parameters).map((name) => name.toLowerCase()).sort(),
      declaresLocale: localeProps.length > 0,
      target: server(TARGET, 'postgres', cluster),
      databases: sources.map(({ name, owner, database, cluster: own }, i) =>
        ({ name, owner, logins: usersOf(name), source: server(sourceFolder(i), own ? database : name, own) })),
      metricsPort: metrics && BACKUP_METRICS.port,
    };
  }

  private connectSources(workload: StatelessWorkload): void {
    this.cluster.dataImport!.sources.forEach(({ connection, cluster }, i) => {
      if (cluster) {
        this.connectAsSuperuser(workload, connection, sourceFolder(i), cluster);
      } else {
        workload.connectTo(connection, { name: sourceFolder(i) });
      }
    });
  }

  /** Mounts the password, and what verifies the members. */
  private connectAsSuperuser(workload: StatelessWorkload, connection: Connection, volume: string, { systemSecret, spec }: Cluster): void {
    const file = (name: string, entry: string, path: string) => ({ secret: { name, items: [{ key: entry, path }] } });
    const { secret, key } = connection._resolve(new Check(this), this).facts!.authority!;
    const mode = spec.verifyingClientUri === undefined ? [file(secret, VERIFICATION, 'sslmode')] : [];
    const sources = [file(systemSecret, this.spec.passwordKey, 'password'), file(secret, key, CA_CERTIFICATE), ...mode];
    const mount = { volume: `${volume}-login`, path: `${SERVICE_BINDING_ROOT}/${volume}`, readOnly: true };
    workload.connectTo(connection, { networkOnly: true });
    workload.pod.addVolume({ name: mount.volume, projected: { sources, defaultMode: 0o440 } }, mount);
  }
}

/** The CA of cert-manager signs other certificates too, so the name counts. Any other mode is mounted. */
function addressAndTls(cluster: Cluster): object {
  return { host: addressOf(cluster).service, sslmode: cluster.spec.verifyingClientUri && 'verify-full' };
}

function sourceFolder(index: number): string {
  return `source-${index}`;
}
