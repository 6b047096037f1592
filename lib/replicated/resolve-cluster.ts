import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { resolveBackup, resolveRestore, warnOfUnencryptedBackup, withDeadlineFor } from '../backup';
import { Credentials, PlainText } from '../pod/config';
import { Check, Defaults, Labels, attempt, isLabelValue, isPlain, quote } from '../core';
import { BuiltInEngine, ClusterFacts, ClusterSettings, Durability, Engine, MOST_MEMBERS } from '../engines';
import { ContainerKind, applyMetadata, checkPull, checkScheduling, checkSecurity, resolveResources, zonesOf } from '../pod';
import { capacityOf } from '../pod/storage';
import {
  CREDENTIALS_JOB, MIN_TOOL_MEMORY, MemberStorage, Metrics, PYTHON, ResolvedStorage, ToolsImage, checkQuorumInZones, checkStorageSize, pythonOf,
  resolveStorage,
} from '../workload';
import { checkBackupSupport } from './backup-check';
import type { Cluster } from './cluster';
import { ClusterKind, DATABASE, LoginProps } from './cluster-kind';
import { warnOfOmissions, withDataDefaults } from './data-defaults';
import type { DataImport } from './data-import';
import { checkUserSupport } from './database';
import { withEphemeralStorage } from './ephemeral-storage';
import { accountOf, checkCredentials } from './login';
import { resolvePooler } from './pooler';
import type { ReplicatedWorkloadProps } from './replicated-workload-props';
import { withImport } from './import/resolve-import';
import { resolveSnapshots, usesSnapshots } from './snapshots';
import { checkSpec } from './spec-check';

export type SettingsWithLogins = ClusterSettings & Pick<Cluster, 'logins' | 'isHibernated'>;
type Props = ReplicatedWorkloadProps & LoginProps & { readonly dataImport?: DataImport };

const MEMBERS = 3;
const ACCEPTED_MEMBERS = [1, 3, 5, MOST_MEMBERS];
const MEMBER: ContainerKind = { kind: 'members', cpu: '500m', cpuLimit: '2', memory: Size.gibibytes(1) };
const CONTROLLER: ContainerKind = { kind: 'tools', cpu: '20m', cpuLimit: '500m', memory: Size.mebibytes(96) };
/** The length that `<name>-credentials-<digest>` adds. This is the longest derived name, and a label value of the Job's pods. */
const RESERVED_FOR_DERIVED_NAMES = 23;

/** Checks the props, applies the defaults, and calls the engine. Errors of independent props are reported together. */
export function resolveCluster(
  scope: Construct, id: string, given: Props, kind: ClusterKind, isSubclass: boolean,
): Cluster {
  const check = new Check(scope);
  const own = check.constructProps(given, kind.struct, isSubclass);
  const wanted = withDataDefaults(scope, own);
  const binding = attempt(() => bindEngine(scope, wanted, kind, resolveSettings(scope, id, wanted, kind)));
  // a custom engine may lack backups or metrics, which is an error only for its own props
  const supported = binding.ifValid?.spec;
  const props = { ...own, ...supported?.backup && { backup: wanted.backup }, ...supported?.metrics && { metrics: wanted.metrics } };
  const { engine, metrics, metadata = {}, systemCredentials } = props;
  const tools = toolsOf(binding.ifValid?.spec.tools ?? pythonOf(scope));
  const toolResources = (prop: 'controllerResources' | 'credentialsResources', container: ContainerKind) =>
    resolveResources(scope, props[prop], container, { prop, minMemory: MIN_TOOL_MEMORY, neededMemory: tools.memory });
  const [bound, scheduling, imagePull, security, controllerResources, credentialsResources, snapshots] = check.all(
    binding.get,
    () => checkScheduling(check, 'scheduling', props.scheduling),
    () => checkPull(check, 'imagePull', props.imagePull),
    () => checkSecurity(check, 'security', props.security),
    () => toolResources('controllerResources', CONTROLLER),
    () => toolResources('credentialsResources', CREDENTIALS_JOB),
    () => resolveSnapshots(scope, props.name ?? id, kind.component, props),
    () => metrics === undefined || check.instance('metrics', metrics, Metrics, 'Metrics.prometheus()'),
  );
  const cluster: Cluster = {
    engine, scheduling, imagePull, metadata, security, metrics, controllerResources, credentialsResources, snapshots,
    isSystemSecretGenerated: systemCredentials?.secretName === undefined,
    tools,
    ...bound,
    backup: props.backup && bound.backup,
  };
  systemCredentials?._checkKeys(scope, 'systemCredentials', cluster.systemPasswords);
  const zones = zonesOf(scope, scheduling.zones);
  const [pooler, complete] = check.all(
    () => props.pooler === undefined ? undefined : resolvePooler(scope, props.pooler, cluster),
    () => withImport(scope, cluster, kind.component === 'database' ? props.dataImport : undefined),
    () => zones && checkQuorumInZones(check, cluster.members, zones),
    () => refuseUnsupported(check, cluster, props),
    () => checkBackupSupport(check, cluster),
  );
  warnAboutSingleMember(check, props);
  warnOfOmissions(scope, props, cluster.members);
  warnOfUnencryptedBackup(scope, cluster.backup);
  return { ...complete, pooler };
}

function toolsOf({ image, user, interpreter = PYTHON.interpreter, memory = PYTHON.memory }: ToolsImage) {
  return { image, user, interpreter, memory };
}

export function warnAboutSingleMember(check: Check, props: Props): void {
  if (props.members === 1) {
    check.warn('single-member',
      'it has one member, so it isn\'t replicated: its data is lost with its volume, and it is unavailable whenever its node is');
  }
}

/** Resolves the props that an engine or an operator depends on. `scratch`: additional ephemeral storage of a member. */
export function resolveSettings(scope: Construct, id: string, props: Props, kind: ClusterKind, scratch?: Size): SettingsWithLogins {
  const check = new Check(scope);
  const { name = id, engine, confirmDataDeletion = false, systemCredentials = Credentials.generated() } = props;
  const { hibernate: isHibernated = false } = props;
  const [[logins, scheduled], , claimed, members, requested, restoreFrom] = check.all(
    () => {
      check.dnsLabel('name', name, RESERVED_FOR_DERIVED_NAMES);
      return check.all(
        () => kind.resolveLogins(scope, name, props),
        () => props.backup === undefined || usesSnapshots(props.backup) ? undefined : resolveBackup(scope, name, props.backup, kind.backupSchedule),
      );
    },
    () => checkEngine(check, engine, kind),
    () => kind.isStorageOptional && props.storage === undefined ? undefined : storageOf(scope, props.storage),
    () => membersOf(scope, props, kind),
    () => resolveResources(scope, props.resources, MEMBER, { scratch }),
    () => props.restoreFrom === undefined || usesSnapshots(props.restoreFrom) ? undefined : resolveRestore(scope, props.restoreFrom),
    () => check.oneOf('durability', props.durability, Object.values(Durability)),
    () => check.boolean('confirmDataDeletion', confirmDataDeletion),
    () => {
      check.boolean('hibernate', isHibernated);
      check.that(!isHibernated || !kind.isStorageOptional || props.storage !== undefined,
        'hibernate is true, and without storage the members lose their data when they stop: set storage, or leave it out');
    },
    () => applyMetadata(scope, props.metadata),
    () => checkCredentials(scope, 'systemCredentials', systemCredentials),
  );
  const [durability, labels] = check.all(
    () => durabilityOf(check, engine, members, props.durability),
    // the engine has the better message for an invalid version
    () => labelsOf(scope, name, props, kind, isLabelValue(engine.version) ? engine.version : undefined),
  );
  const { storage, resources } = claimed === undefined
    ? withEphemeralStorage(check, requested, props.resources)
    : { storage: claimed, resources: requested };
  // the other kinds back up their memory or their definitions, whatever the size of their volumes
  const backup = scheduled && kind === DATABASE ? withDeadlineFor(capacityOf(storage.claim).maximum, scheduled) : scheduled;
  const systemSecret = systemCredentials.secretName ?? `${name}-system`;
  return { name, members, durability, confirmDataDeletion, resources, storage, labels, logins, systemSecret, backup, restoreFrom, isHibernated };
}

/** Calls the engine, and checks the spec that it returns. */
function bindEngine(scope: Construct, props: Props, kind: ClusterKind, settings: SettingsWithLogins) {
  const check = new Check(scope);
  const { engine } = props;
  const facts = ClusterFacts._of(scope, settings, settings.logins.map((login) => accountOf(scope, login)));
  const returned = engine.bind(scope, facts);
  check.that(isPlain(returned), () => `the engine's bind() must return an object, got ${quote(returned)}: return an EngineSpec`);
  const spec = check.props('engine', returned, 'EngineSpec');
  const plain = new PlainText(check, spec.noSecrets ?? {});
  const systemPasswords = facts._passwords;
  checkSpec(check, plain, spec, systemPasswords);
  kind.checkEngine?.(check, engine.product, spec, props);
  // a custom engine may choose its version in bind()
  const hasVersion = settings.labels.all['app.kubernetes.io/version'] === engine.version;
  const labels = hasVersion ? settings.labels : labelsOf(scope, settings.name, props, kind, engine.version);
  const logins = spec.clientUri === undefined ? []
    : settings.logins.map((login) => ({ ...login, ...engine instanceof BuiltInEngine && engine.reachOf(login.username, facts) }));
  return { ...settings, spec, plain, systemPasswords, labels, logins };
}

function checkEngine(check: Check, engine: Engine, { exampleEngine }: ClusterKind): void {
  check.given('engine', engine, `use ${exampleEngine}`);
  check.instance('engine', engine, Engine, exampleEngine);
  check.that(typeof engine.bind === 'function', () => `engine must have a method bind(), got ${quote(engine)}: add one that returns an EngineSpec`);
  check.dnsLabel('engine.product', engine.product);
  check.list('engine.durabilities', engine.durabilities, (item, durability) => {
    check.given(item, durability, 'name a Durability');
    check.oneOf(item, durability, Object.values(Durability));
  });
}

function storageOf(scope: Construct, storage: MemberStorage): ResolvedStorage {
  const check = new Check(scope);
  check.given('storage', storage, 'give it a size: { size: Size.gibibytes(50) }');
  check.props('storage', storage);
  return check.all(() => checkStorageSize(check, storage), () => resolveStorage(scope, storage))[1];
}

/** Returns the number of members. A default of 1 from `PatternDefaults` doesn't apply if another member has to confirm each write. */
function membersOf(scope: Construct, { members: given, durability, engine }: Props, { component }: ClusterKind): number {
  const [check, defaults] = [new Check(scope), Defaults.of(scope)];
  const needsReplicas = () => durability === Durability.ZERO_LOSS || engine.durabilities.every((one) => one === Durability.ZERO_LOSS);
  const groups = defaults.each<Pick<Props, 'members'>>('members').members === 1 && needsReplicas() ? [] : ['members'];
  const { members } = defaults.resolve('', { members: given }, { members: MEMBERS }, ...groups);
  if (!ACCEPTED_MEMBERS.includes(members)) {
    const nearest = typeof members === 'number' && members > 3 ? (members > MOST_MEMBERS ? MOST_MEMBERS : 5) : 3;
    throw check.error(`members must be odd to keep a quorum, and from 1 to ${MOST_MEMBERS}, got ${quote(members)}: use ${nearest}, or 1 for a ${component} that isn't replicated`);
  }
  check.that(members > 1 || durability !== Durability.ZERO_LOSS,
    'durability ZERO_LOSS needs another member to confirm a write, got members 1: use 3, or Durability.AVAILABLE');
  return members;
}

function durabilityOf(check: Check, { product, durabilities }: Engine, members: number, given: Durability | undefined): Durability {
  const possible = durabilities.filter((one) => members > 1 || one !== Durability.ZERO_LOSS);
  check.that(possible.length > 0, `${product} supports ${durabilities.join(' and ') || 'no durability'}, which needs other members to confirm a write, got members ${members}: use 3`);
  const durability = given ?? possible[0];
  check.that(possible.includes(durability), `durability is '${durability}', which ${product} doesn't support: use ${possible.join(' or ')}`);
  return durability;
}

function labelsOf(scope: Construct, instance: string, { engine, metadata = {} }: Props, { component }: ClusterKind, version?: string): Labels {
  return new Labels(scope, { instance, component, product: engine.product, version, partOf: metadata.partOf, extra: metadata.labels });
}

/** Refuses the props that would have no effect with this engine. */
function refuseUnsupported(check: Check, { engine: { product }, spec, logins, systemPasswords, security }: Cluster, props: Props): void {
  const { controllerResources, confirmDataDeletion, systemCredentials, storage, metrics } = props;
  const hasController = spec.controller !== undefined;
  check.all(
    () => check.that(hasController || controllerResources === undefined,
      `${product} doesn't support controllerResources, because it has no controller: leave them out`),
    () => check.that(hasController || confirmDataDeletion !== true,
      `${product} doesn't support confirmDataDeletion, because it has no controller that deletes data: leave it out`),
    () => check.that(hasController || storage?.volumeAttributes === undefined,
      `${product} doesn't support storage.volumeAttributes, which only a controller applies: leave them out`),
    () => check.that(systemPasswords.length > 0 || systemCredentials === undefined,
      `${product} doesn't support systemCredentials, because it has no system passwords: leave them out`),
    () => check.that(metrics === undefined || spec.metrics !== undefined,
      `${product} doesn't support metrics, because its members export none: leave them out`),
    () => check.each(['user', 'group'] as const, (id) => check.that((security[id] ?? spec.user) === spec.user,
      `security.${id} must be ${spec.user}, which owns the data in the image of ${product}, got ${security[id]}: leave it out, or set the user in the engine's image`)),
    () => checkUserSupport(check, product, logins, spec.userSupport),
  );
}
