import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { Files, entryPoints, optionalModules } from '../pod/config';
import { Check, Labels } from '../core';
import { fieldsOf } from '../core/manifest';
import { BuiltInEngine, ControllerSpec, MOST_MEMBERS, checkRemovedNames, controllerAliases } from '../engines';
import { NetworkPolicy, Peer } from '../pod/network';
import { DATA, volumeName } from '../pod';
import {
  AwaitedApply, ClaimExpansion, Permission, ProtectedSecret, StatelessWorkload, ToolPod, controllerWorkload, memberHosts,
  memberNames, writesReports,
} from '../workload';
import { accountWith, connectStores, reportsStatus, storesOf } from './backup-config';
import { scratchLimit } from './backup-job';
import { BackupMonitor } from './backup-monitor';
import type { CertificateDuty } from './certificate';
import { Cluster, deletesRemovedClaims, permissionsOf, toolPodOptions } from './cluster';
import { ControllerMetrics } from './controller-metrics';
import { addExporter, exporterPrograms } from './exporter';
import { Login, inObjectName, isAdditionalUser } from './login';
import type { Members } from './members';
import { POOLER_ROLE } from './pooler';

const SECRETS = '/secrets';
const USERS = '/users';
const SYSTEM = '/system';
const CONNECTIONS = '/connections';
const CONFIG_FILE = 'want.json';
/** Files of the library that an engine can't have. It may use any other name, so this list never grows. */
const RESERVED_FILES = [
  'controller.py', 'declaration.py', 'generated_secrets.py', 'kube_api.py', 'objects.py', 'order.py', 'placement.py',
  'pods.py', 'volumes.py', CONFIG_FILE,
];
const READING = ['get', 'list', 'watch'];

/**
 * A single pod that reconciles the cluster with its props: it applies settings, creates databases and users, and runs rolling updates in the order of
 * the members' roles. The cluster serves and fails over without it.
 */
export class Controller extends Construct {
  /** The rules of its Role. */
  public readonly permissions: Permission[];

  private readonly check: Check;
  private readonly spec: ControllerSpec;
  private readonly name: string;
  private readonly labels: Labels;
  private readonly backups?: BackupMonitor;
  private readonly metrics?: ControllerMetrics;
  private readonly expansion?: ClaimExpansion;

  public constructor(
    scope: Construct, id: string, private readonly cluster: Cluster, members: Members, private readonly secrets: ProtectedSecret[],
    private readonly certificate?: CertificateDuty,
  ) {
    super(scope, id);
    const { engine: { product }, metadata: { partOf, labels: extra } } = cluster;
    this.check = new Check(scope);
    this.spec = cluster.spec.controller!;
    this.name = `${cluster.name}-controller`;
    this.labels = new Labels(this, { instance: cluster.name, component: 'controller', product, partOf, extra });
    this.backups = (cluster.backup ?? cluster.snapshots.backup) && new BackupMonitor(cluster);
    const ofBackups = this.backups?.permissions ?? storesOf(cluster, 'controllerUsesStore').map(() => reportsStatus(cluster));
    this.metrics = cluster.metrics && new ControllerMetrics(this, cluster);
    this.expansion = members.workload.expansion;
    this.permissions = [...this.allPermissions(), ...certificate?.permissions ?? [], ...ofBackups, ...this.expansion?.permissionsWithWatch ?? []];
    const tool = new ToolPod(this, { name: this.name, labels: this.labels, product, process: 'controller', tools: cluster.tools, files: this.files() });
    const workload = this.createWorkload(tool, this.awaitedApply(members, tool.sources[0]));
    this.mountSecrets(workload, members);
    this.allowTraffic(workload.networkPolicy, members.workload.networkPolicy);
    this.expansion?.allowTraffic(this.labels, workload.networkPolicy);
    connectStores(cluster, workload, storesOf(cluster, 'controllerUsesStore'));
    this.metrics?.emit(this.name, this.labels, workload, this.backups?.alerts(this, this.name) ?? []);
    addExporter(this, cluster, workload, tool, CONFIG_FILE);
  }

  /** The name of the ConfigMap `config` has the digest of its content, which includes the number of members. */
  private awaitedApply({ workload: { statefulSet }, files }: Members, config: k8s.VolumeProjection): AwaitedApply {
    const reloadable = (): unknown => files?.reloadable && fieldsOf(files.reloadable).data;
    return { statefulSet, declaration: (template) => [template, reloadable(), config.configMap!.name, this.spec.env ?? {}] };
  }

  private createWorkload(tool: ToolPod, awaits: AwaitedApply): StatelessWorkload {
    const { spec, cluster } = this;
    cluster.plain.variables('engine.controller.env', spec.env ?? {});
    const hook = cluster.engine instanceof BuiltInEngine ? cluster.engine.controllerHook : undefined;
    return controllerWorkload(this, {
      tool,
      isStopped: cluster.isHibernated,
      awaits,
      terminationGrace: hook?.timeout,
      pod: { ...toolPodOptions(cluster), userName: cluster.spec.userName },
      account: accountWith(cluster, this.permissions, storesOf(cluster, 'controllerUsesStore')),
      container: {
        ...tool.container('controller.py', `${tool.path}/${CONFIG_FILE}`),
        env: Object.entries(spec.env ?? {}).map(([variable, value]) => ({ name: variable, value })),
        preStop: hook && { command: tool.container(hook.program, cluster.name).command },
        ports: this.metrics?.ports,
        resources: cluster.controllerResources,
      },
    });
  }

  private files(): Files {
    const { spec, cluster: { engine }, backups } = this;
    const programs = { ...spec.programs, ...exporterPrograms(this.cluster) };
    const taken = Object.keys(programs).find((file) => RESERVED_FILES.includes(file));
    this.check.that(taken === undefined, `engine.controller.programs has ${taken}, which every controller has: give it another name`);
    checkRemovedNames(this.check, 'engine.controller.programs', programs);
    return {
      ...engine instanceof BuiltInEngine ? {} : { ...controllerAliases(), ...backups && entryPoints('backup', 'backup_metrics', 'backup_status') },
      ...entryPoints('engine/controller', 'controller'),
      ...backups?.programs,
      ...this.expansion && optionalModules('expansion', 'volume_expansion'),
      ...recallsMembers(this.cluster) && optionalModules('engine/controller', 'recall'),
      ...this.certificate && optionalModules('engine/controller', 'certificates'),
      ...this.metrics?.programs,
      ...programs,
      [CONFIG_FILE]: `${JSON.stringify(this.config(), undefined, 2)}\n`,
    };
  }

  private config(): object {
    const { spec, cluster: { name, members, logins, pooler, storage, systemSecret, systemPasswords } } = this;
    const names = { name, members: memberNames(name, members), hosts: memberHosts(this, name, members), claims: claimNames(name, MOST_MEMBERS) };
    const system = { secretName: systemSecret, folder: SYSTEM, keys: systemPasswords, variables: spec.passwords ?? {} };
    const declared = {
      volumeAttributes: storage.volumeAttributesClassName,
      databases: databasesOf(logins),
      ...pooler && { pooler: { name: POOLER_ROLE, secretName: pooler.name } },
      ...(systemPasswords.length > 0 ? { system } : {}),
      // a lost Secret of a client can get a new password, but the system passwords must match those that the members have
      secrets: this.secrets.map((secret) => ({ ...secret, renewable: secret.name !== systemSecret })),
      ...recallsMembers(this.cluster) && { recallsMembers: true },
      ...this.certificate && { certificate: this.certificate.config },
      ...this.backups && { backupStatus: this.backups.config },
      ...this.metrics && { controllerMetrics: this.metrics.config },
      ...this.expansion && { volumeExpansion: { ...this.expansion.config(this, true), scratch: scratchLimit(this.cluster) } },
    };
    const reserved = [...Object.keys(names), ...Object.keys(declared)];
    const taken = Object.keys(spec.config ?? {}).find((key) => reserved.includes(key));
    this.check.that(taken === undefined, `engine.controller.config has ${taken}, which is reserved for the library: give it another name`);
    return { ...names, ...spec.config, ...declared };
  }

  private mountSecrets({ pod }: StatelessWorkload, { connectionSecrets }: Members): void {
    const { logins, systemSecret, systemPasswords } = this.cluster;
    const mount = (volume: string, secretName: string, keys: string[], path: string): void => {
      // optional, so that a missing Secret blocks only the steps that need it
      const secret = { secretName, items: keys.map((key) => ({ key, path: key })), defaultMode: 0o440, optional: true };
      pod.addVolume({ name: volume, secret }, { volume, path, readOnly: true });
    };
    if (systemPasswords.length > 0) {
      mount('system', systemSecret, systemPasswords, SYSTEM);
    }
    for (const login of logins) {
      mount(volumeName(isAdditionalUser(login) ? 'user' : 'db', inObjectName(login.name)), login.secretName, ['username', 'password'], folderOf(login));
    }
    connectionSecrets.forEach((secrets, name) => {
      const volume = `connection-${name}`;
      const sources = secrets.map(({ keys, optional, ...secret }) =>
        ({ secret: { name: secret.name, items: itemsOf({ ...keys, ...optional }), optional: true } }));
      pod.addVolume({ name: volume, projected: { sources, defaultMode: 0o440 } }, { volume, path: `${CONNECTIONS}/${name}`, readOnly: true });
    });
  }

  private allowTraffic(own: NetworkPolicy, ofMembers: NetworkPolicy): void {
    const { labels, spec: { ports } } = this.cluster;
    const open = ports.filter(({ forController }) => forController).map(({ port }) => port);
    if (open.length > 0) {
      own.allowTo(Peer.pods(labels.selector), open);
      ofMembers.allowFrom(Peer.pods(this.labels.selector), open);
    }
  }

  /** Returns the rules that all controllers need, and those of the engine. */
  private allPermissions(): Permission[] {
    const { spec, cluster, cluster: { logins, pooler, systemSecret, systemPasswords, storage: { volumeAttributesClassName } } } = this;
    const permissions = permissionsOf(this.check, 'engine.controller', spec.rights);
    const reads = ({ verbs }: Permission) => verbs.every((verb) => READING.includes(verb));
    const secrets = [
      ...(systemPasswords.length > 0 ? [systemSecret] : []), ...logins.map(({ secretName }) => secretName), ...(pooler ? [pooler.name] : []),
    ];
    const generated = this.secrets.map(({ name }) => name);
    const existing = logins.filter((login) => !login.generated).map(({ secretName }) => secretName);
    const pods = memberNames(cluster.name, cluster.members);
    const removedClaims = deletesRemovedClaims(cluster) ? claimNames(cluster.name, MOST_MEMBERS).slice(cluster.members) : [];
    return [
      ...writesReports(cluster.name),
      // starts removed members again while a scale-down needs their data
      ...(recallsMembers(cluster) ? [{ apiGroup: 'apps', resource: 'statefulsets/scale', verbs: ['patch'], names: [cluster.name] }] : []),
      // creates the same report as an Event, and reads why the StatefulSet can't create pods
      { apiGroup: '', resource: 'events', verbs: ['create', 'list'] },
      ...(secrets.length > 0 ? [{ apiGroup: '', resource: 'secrets', verbs: ['get', 'watch'], names: secrets }] : []),
      // recreates deleted Secrets
      ...(generated.length > 0 ? [{ apiGroup: '', resource: 'secrets', verbs: ['create', 'patch'], names: generated }] : []),
      // `uri` is rewritten when the password changes
      ...(existing.length > 0 ? [{ apiGroup: '', resource: 'secrets', verbs: ['patch'], names: existing }] : []),
      ...permissions.filter(reads),
      { apiGroup: '', resource: 'pods', verbs: ['list'] },
      // whether a new revision requires a restart; Kubernetes chooses their names
      { apiGroup: 'apps', resource: 'controllerrevisions', verbs: ['get'] },
      { apiGroup: '', resource: 'pods/eviction', verbs: ['create'], names: pods },
      // moves a member off the node that the volume of another member is bound to
      { apiGroup: '', resource: 'pods', verbs: ['delete'], names: pods },
      { apiGroup: '', resource: 'persistentvolumeclaims', verbs: volumeAttributesClassName === undefined ? ['delete'] : ['delete', 'patch'], names: claimNames(cluster.name, cluster.members) },
      ...(removedClaims.length > 0 ? [{ apiGroup: '', resource: 'persistentvolumeclaims', verbs: ['delete'], names: removedClaims }] : []),
      // whether a scaled-down member may have data
      { apiGroup: '', resource: 'persistentvolumeclaims', verbs: ['get'], names: claimNames(cluster.name, MOST_MEMBERS) },
      ...permissions.filter((permission) => !reads(permission)),
    ];
  }
}

function recallsMembers({ spec, storage }: Cluster): boolean {
  return spec.controller?.recallsMembers === true && !storage.isEphemeral;
}

function folderOf(login: Login): string {
  return `${isAdditionalUser(login) ? USERS : SECRETS}/${login.name}`;
}

function databasesOf(logins: Login[]): object[] {
  const settingsOf = (login: Login) =>
    ({ secretName: login.secretName, folder: folderOf(login), connectionLimit: login.connectionLimit, searchPath: login.searchPath });
  return logins.filter((login) => !isAdditionalUser(login)).map((owner) => {
    const users = logins.filter((login) => isAdditionalUser(login) && login.database === owner.name)
      .map((user) => ({ name: user.name, privileges: user.privileges, ...settingsOf(user) }));
    return { name: owner.name, owner: owner.username, ...settingsOf(owner), users: users.length > 0 ? users : undefined };
  });
}

function itemsOf(keys: { [entry: string]: string }): { key: string; path: string }[] {
  return Object.entries(keys).map(([path, key]) => ({ key, path }));
}

function claimNames(cluster: string, members: number): string[] {
  return memberNames(cluster, members).map((member) => `${DATA}-${member}`);
}
