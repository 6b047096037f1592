import type { Construct } from 'constructs';
import { Check, checkUnique, quote } from '../../core';
import { isOn } from '../../engines/postgresql';
import { Connection, IConnectable } from '../../pod/network';
import type { Cluster, ImportSource, ResolvedImport } from '../cluster';
import type { DataImport } from '../data-import';
import { isAdditionalUser } from '../login';
import { warnOfOmissions, warnOfOtherDatabases } from './omissions';
import { SOURCE_SERVER, SourceServer, declaredServer } from './source-server';

/** Returns the cluster with its import. Its controller doesn't create the imported databases, so no client finds them empty. */
export function withImport(scope: Construct, cluster: Cluster, given?: DataImport): Cluster {
  if (given === undefined) {
    return cluster;
  }
  const dataImport = resolveImport(scope, cluster, given);
  const controller = cluster.spec.controller!;
  const config = { ...controller.config, imported: dataImport.sources.map(({ name }) => name), cutOver: dataImport.cutOver };
  return { ...cluster, dataImport, spec: { ...cluster.spec, controller: { ...controller, config } } };
}

function resolveImport(scope: Construct, cluster: Cluster, given: DataImport): ResolvedImport {
  const check = new Check(scope);
  const { sources: declared, cutOver = false, offline = false } = check.props('dataImport', given, 'DataImport');
  check.that(cluster.engine._postgres !== undefined,
    `dataImport needs DatabaseEngine.postgresql(), got ${cluster.engine.product}: leave it out, and load a dump (docs/guide/everyday-tasks.md)`);
  const [sources] = check.all(
    () => {
      check.map('dataImport.sources', declared);
      const names = Object.keys(declared).sort();
      check.that(names.length > 0, 'dataImport.sources is empty: name a source, or leave dataImport out');
      return check.each(names, (name) => resolveSource(scope, cluster, name, declared[name]));
    },
    () => check.boolean('dataImport.cutOver', cutOver),
    () => check.boolean('dataImport.offline', offline),
    () => check.that(!cluster.restoreFrom?.facts.standby, 'dataImport writes to the cluster, and restoreFrom.standby makes it read-only: leave one of them out'),
  );
  checkUnique(check, sources.map(({ address }) => address),
    (address) => `dataImport.sources has ${address} twice, and a cut-over moves it to one database: leave one of them out`);
  const servers = [...new Set(sources.flatMap(({ server }) => server ?? []))];
  check.all(
    () => check.each(servers, (source) => checkServer(check, cluster, source, offline)),
    () => offline || checkWorkers(check, cluster, sources.length),
  );
  for (const source of servers) {
    warnOfOmissions(check, declaredServer(cluster), source);
    warnOfOtherDatabases(check, source, sources.filter(({ server }) => server === source).map(({ database }) => database));
  }
  return { sources, cutOver, offline };
}

function resolveSource(scope: Construct, { logins }: Cluster, name: string, target: IConnectable): ImportSource & { server?: SourceServer } {
  const [check, prop] = [new Check(scope), `dataImport.sources.${name}`];
  const owners = logins.filter((login) => !isAdditionalUser(login));
  const owner = owners.find((login) => login.name === name)?.username;
  check.that(owner !== undefined,
    () => `dataImport.sources has ${quote(name)}, which isn't a declared database: use one of ${owners.map((one) => one.name).join(', ')}, or add it to databases`);
  const connection = Connection._of(check, prop, target);
  const { facts } = connection._resolve(check, scope);
  check.that(facts?.entries.type === 'postgresql',
    () => `${prop} must be PostgreSQL, got ${quote(facts?.entries.type ?? connection.name)}: use Connection.postgresql(), or a database of this library`);
  const { entries, entries: { host, port, database = name }, secrets } = facts!;
  const secretEntries = secrets.flatMap(({ keys }) => Object.keys(keys));
  const missing = ['host', 'username', 'password'].filter((entry) => !(entry in entries) && !secretEntries.includes(entry));
  check.that(missing.length === 0, `${prop} has no ${missing.join(' and no ')}: give the connection a secret with these keys`);
  const server = facts!.server && SOURCE_SERVER.get(facts!.server);
  return {
    name, database, server,
    owner: owner!,
    address: `${host}:${port}/${database}`,
    connection: server && (server.cluster || facts!.isPooled) ? server.direct(database) : connection,
    cluster: server?.cluster,
  };
}

function checkServer(check: Check, { engine: { version } }: Cluster, source: SourceServer, offline: boolean): void {
  const isReadable = parseInt(source.engine.version) <= parseInt(version);
  const tooNew = `dataImport: '${source.name}' runs PostgreSQL ${source.engine.version}, which pg_dump of ${version} can't read: `
    + 'use the same major version, or a newer one';
  check.all(() => check.that(isReadable, tooNew), () => offline || checkCanFollow(check, source));
}

/** Without a limit, a slot fills the volumes of the source when the new cluster is down or deleted. */
function checkCanFollow(check: Check, { name, engine, cluster }: SourceServer): void {
  check.that(cluster !== undefined, `dataImport can't follow '${name}', whose owners lack REPLICATION: set offline for a copy with downtime`);
  const { parameters, logicalSlots } = engine._postgres!();
  const hasSlots = logicalSlots.length > 0;
  const isLogical = hasSlots || isOn(parameters.sync_replication_slots) || parameters.wal_level?.toLowerCase() === 'logical';
  const isLimited = parameters.max_slot_wal_keep_size === undefined ? hasSlots : parameters.max_slot_wal_keep_size !== '-1';
  const missing = [...isLogical ? [] : ['wal_level: \'logical\''], ...isLimited ? [] : ['max_slot_wal_keep_size (less than its free space)']];
  check.that(missing.length === 0,
    `dataImport can't follow '${name}': add ${missing.join(' and ')} to its parameters, or set offline for a copy with downtime`);
}

/** Each database needs a worker, and their launcher is one more process. */
function checkWorkers(check: Check, { engine }: Cluster, count: number): void {
  const { max_logical_replication_workers: workers = '4', max_worker_processes: processes = '8' } = engine._postgres!().parameters;
  check.that(Number(workers) >= count && Number(processes) > count,
    `dataImport follows ${count} databases, got max_logical_replication_workers ${workers} and max_worker_processes ${processes}: `
    + `set these parameters to at least ${count} and ${count + 1}`);
}
