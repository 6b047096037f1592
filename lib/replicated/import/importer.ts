import { Duration, Size } from 'cdk8s';
import { Construct } from 'constructs';
import { BACKUP_METRICS, backupPrograms } from '../../backup';
import { Labels } from '../../core';
import { ImportSpec, PostgresqlEngine, importSpec } from '../../engines/postgresql';
import { ContainerKind, resolveResources } from '../../pod';
import { NetworkPolicy, SERVICE_BINDING_ROOT } from '../../pod/network';
import { Alert, StatelessWorkload, annotatesStatefulSet, controllerWorkload, commonPrograms, controllerPrograms } from '../../workload';
import { Cluster, toolPodOptions } from '../cluster';
import { addressOf, clientConnection } from '../endpoint';

const PATH = '/etc/import';
const TARGET = 'target';
/** Rows are streamed, but pg_dump and psql each hold the largest row a few times. */
const CONTAINER: ContainerKind = { kind: 'tools', cpu: '100m', cpuLimit: '2', memory: Size.mebibytes(512) };
const STALLED: Alert = {
  name: 'PostgresqlImportStalled',
  pendingPeriod: Duration.minutes(15),
  expr: '(max(cdk8s_patterns_import_stalled{selector}) or vector(1)) == 1',
  summary: 'the import doesn\'t continue, and the source may retain WAL: the annotation cdk8s-patterns/import-status of the StatefulSet has the reason',
};

/** The Deployment `<name>-import`, which runs `dataImport`. It is no part of the controller, because a copy can take hours. */
export class Importer extends Construct {
  private readonly spec: ImportSpec;

  public constructor(scope: Construct, id: string, private readonly cluster: Cluster, ofMembers: NetworkPolicy) {
    super(scope, id);
    const { engine, isHibernated, metadata: { partOf, labels: extra } } = cluster;
    this.spec = importSpec(engine as PostgresqlEngine);
    const name = `${cluster.name}-import`;
    const labels = new Labels(this, { instance: cluster.name, component: 'import', product: engine.product, partOf, extra });
    const workload = this.createWorkload(name, labels);
    this.mountPrograms(workload);
    workload.connectTo(clientConnection(scope, cluster, ofMembers, cluster.logins[0]), { networkOnly: true });
    this.mountSuperuser(workload, TARGET, cluster);
    this.connectSources(workload);
    cluster.metrics?._emitFor(this, { name, labels, ports: [BACKUP_METRICS], networkPolicy: workload.networkPolicy, isHibernated }, [STALLED]);
  }

  private createWorkload(name: string, labels: Labels): StatelessWorkload {
    const { cluster, cluster: { tools } } = this;
    const permissions = [
      ...annotatesStatefulSet(cluster.name),
      { apiGroup: '', resource: 'events', verbs: ['create'] },
    ];
    return controllerWorkload(this, {
      name,
      labels,
      user: tools.user,
      isStopped: cluster.isHibernated,
      pod: { ...toolPodOptions(cluster), userName: cluster.spec.userName },
      permissions,
      container: {
        name: 'import',
        image: tools.image,
        command: [...tools.interpreter, `${PATH}/importer.py`, JSON.stringify(this.config())],
        ports: cluster.metrics && [BACKUP_METRICS],
        resources: resolveResources(this, undefined, CONTAINER, { neededMemory: CONTAINER.memory }),
      },
    });
  }

  private config(): object {
    const { spec, cluster, cluster: { logins, metrics } } = this;
    const { sources, cutOver, offline } = cluster.dataImport!;
    const server = (folder: string, dbname: string, own?: Cluster) =>
      ({ folder: `${SERVICE_BINDING_ROOT}/${folder}`, parameters: { dbname, ...own && { host: addressOf(own).service, user: spec.superuser } } });
    const usersOf = (name: string): string[] => logins.filter(({ database }) => database === name).map(({ username }) => username);
    return {
      name: cluster.name,
      cutOver,
      offline,
      programs: spec.binaries,
      logins: logins.map(({ username }) => username),
      parameters: spec.parameters,
      declaresLocale: spec.declaresLocale,
      target: server(TARGET, 'postgres', cluster),
      databases: sources.map(({ name, owner, database, cluster: own }, i) =>
        ({ name, owner, logins: usersOf(name), source: server(sourceFolder(i), own ? database : name, own) })),
      metricsPort: metrics && BACKUP_METRICS.port,
    };
  }

  private mountPrograms({ pod }: StatelessWorkload): void {
    const programs = { ...commonPrograms(), ...controllerPrograms(), ...backupPrograms('shared', 'metrics'), ...this.spec.programs };
    const sources = this.cluster.programs.sourcesFor('import', programs);
    pod.addVolume({ name: 'programs', projected: { sources } }, { volume: 'programs', path: PATH, readOnly: true });
  }

  private connectSources(workload: StatelessWorkload): void {
    this.cluster.dataImport!.sources.forEach(({ connection, cluster }, i) => {
      workload.connectTo(connection, cluster ? { networkOnly: true } : { name: sourceFolder(i) });
      if (cluster) {
        this.mountSuperuser(workload, sourceFolder(i), cluster);
      }
    });
  }

  private mountSuperuser({ pod }: StatelessWorkload, volume: string, { systemSecret }: Cluster): void {
    const secret = { secretName: systemSecret, items: [{ key: this.spec.passwordKey, path: 'password' }], defaultMode: 0o440 };
    pod.addVolume({ name: volume, secret }, { volume, path: `${SERVICE_BINDING_ROOT}/${volume}`, readOnly: true });
  }
}

function sourceFolder(index: number): string {
  return `source-${index}`;
}
