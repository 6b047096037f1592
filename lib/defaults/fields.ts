import { Check, PROFILE, STRICT, isRecommended, isRegistry, isRegistryFolder, propsOf, quote } from '../core';
import { Ordering } from '../app/migration';
import { BackupStore, ClusterBackup, resolveSchedule } from '../backup';
import { AppSecret } from '../pod/config';
import { checkApiServer } from '../pod/network';
import { PROGRAM_SECURITY, Resources, checkPull, checkResources, checkScheduling, checkSecurity } from '../pod';
import { StorageClass } from '../pod/storage';
import { Metrics } from '../workload';
import { ClusterProfile } from './cluster-profile';
import type { PatternDefaultsProps } from './pattern-defaults-props';
import { Groups, Stage, groupsOfStage } from './stage';

/** Checks a prop, and returns the groups of defaults that it sets. */
type Reader = (check: Check, prop: string, value: any) => Groups;

const PULL = propsOf('ImagePull');
const SCHEDULING = propsOf('Scheduling');
/** Without the props that apply to one program only. */
const SECURITY = propsOf('Security').filter((prop) => !['writableRoot', ...PROGRAM_SECURITY].includes(prop));
/** Without `size`, which refers to the sizes that are defined here. */
const RESOURCES = propsOf('Resources').filter((prop) => prop !== 'size');
const KINDS = propsOf('ResourceDefaults');
/** The fields that all engines support. */
const BACKUP = ['store', 'passphrase', 'autoRecover', 'resources', ...propsOf('BackupSchedule')];
const API_SERVER = propsOf('ApiServer');

const READERS: { readonly [prop in keyof Required<PatternDefaultsProps>]: Reader } = {
  backup: (check, prop, value) => ({ backup: { backup: backup(check, prop, value) } }),
  metrics: (check, prop, value) => ({ metrics: { metrics: checked(value, () => check.instance(prop, value, Metrics, 'Metrics.prometheus()')) } }),
  cluster: (check, prop, value) => {
    check.instance(prop, value, ClusterProfile, 'a factory such as ClusterProfile.eks() or ClusterProfile.of()');
    return { [PROFILE]: { [PROFILE]: value._resolve(check, prop) } };
  },
  strict: (check, prop, value) => {
    check.boolean(prop, value);
    return { [STRICT]: { [STRICT]: value } };
  },
  stage: (check, prop, value) => {
    check.oneOf(prop, value, Object.values(Stage));
    return groupsOfStage(value);
  },
  registryMirrors: (check, prop, value) => ({ registryMirrors: mirrors(check, prop, value) }),
  toolsImage: (check, prop, value) => ({ toolsImage: { toolsImage: checked(value, () => check.image(prop, value)) } }),
  imagePull: (check, prop, value) => ({ imagePull: checkFields(check, prop, checkPull(check, prop, value), PULL) }),
  labels: (check, prop, value) => ({ labels: labels(check, prop, value) }),
  requiredLabels: (check, prop, value) => ({ requiredLabels: required(check, prop, value) }),
  scheduling: (check, prop, value) => ({ scheduling: checkFields(check, prop, checkScheduling(check, prop, value), SCHEDULING) }),
  resources: (check, prop, value) => byName(check, prop, 'resources', checkFields(check, prop, check.props(prop, value), KINDS)),
  sizes: (check, prop, value) => sizes(check, prop, value),
  security: (check, prop, value) => ({ security: checkFields(check, prop, checkSecurity(check, prop, value), SECURITY) }),
  separatePrograms: (check, prop, value) =>
    ({ separatePrograms: { separatePrograms: checked(value, () => check.boolean(prop, value)) } }),
  storageClass: (check, prop, value) => ({ storageClass: { storageClass: checked(value, () => StorageClass._check(check, prop, value)) } }),
  apiServer: (check, prop, value) => ({ apiServer: checkFields(check, prop, checkApiServer(check, prop, value), API_SERVER) }),
  ordering: (check, prop, value) => ({ ordering: { ordering: checked(value, () => Ordering._check(check, prop, value)) } }),
};

/** Checks all props, and returns the groups of defaults that they set. */
export function groupsOf(check: Check, props: PatternDefaultsProps): Groups[] {
  const given = checkFields(check, 'PatternDefaults', props, propsOf('PatternDefaultsProps'));
  return check.each(Object.entries(given), ([prop, value]) => READERS[prop as keyof PatternDefaultsProps](check, `PatternDefaults.${prop}`, value));
}

/** Rejects props that can't be defaults, and empty groups. */
function checkFields<T extends object>(check: Check, prop: string, value: T, names: string[]): object {
  const given = Object.entries(value).filter(([, one]) => one !== undefined);
  const other = given.find(([name]) => !names.includes(name));
  check.that(other === undefined, () => `${prop} has no ${quote(other![0])}: use some of ${names.join(', ')}`);
  check.that(given.length > 0, `${prop} is empty: set one of ${names.join(', ')}, or leave it out`);
  return Object.fromEntries(given);
}

function checkNotEmpty(check: Check, prop: string, value: object): void {
  check.that(Object.keys(value).length > 0, `${prop} is empty: name one, or leave it out`);
}

/** The constructs check the access to the store, which depends on their namespaces. */
function backup(check: Check, prop: string, value: ClusterBackup): object {
  const { store, passphrase, autoRecover = false, resources } = check.props(prop, value);
  return check.all(
    () => checkFields(check, prop, value, BACKUP),
    () => {
      check.instance(`${prop}.store`, store, BackupStore, 'a factory such as BackupStore.s3()');
      store._objectStore(check, `${prop}.store`);
    },
    () => passphrase === undefined || check.instance(`${prop}.passphrase`, passphrase, AppSecret, 'AppSecret.existing()'),
    () => check.boolean(`${prop}.autoRecover`, autoRecover),
    () => resources === undefined || checkResources(check, `${prop}.resources`, resources),
    () => resolveSchedule(check, prop, value),
  )[0];
}

function mirrors(check: Check, prop: string, value: { [registry: string]: string }): object {
  check.map(prop, value);
  checkNotEmpty(check, prop, value);
  for (const [registry, mirror] of Object.entries(value)) {
    check.that(isRegistry(registry), `${prop}: a registry must be the host that images name, such as 'docker.io' or 'registry.example.com:5000', got ${quote(registry)}`);
    check.that(isRegistryFolder(mirror), `${prop}: ${registry} must be mirrored in a registry, or in a folder of one, such as 'registry.example.com/docker-hub', got ${quote(mirror)}`);
  }
  return value;
}

function labels(check: Check, prop: string, value: { [label: string]: string }): object {
  check.labels(prop, value);
  checkNotEmpty(check, prop, value);
  for (const [label, text] of Object.entries(value)) {
    checkNotReserved(check, prop, label);
    check.that(text !== '', `${prop} label ${label} is empty: give it a value, or leave it out`);
  }
  return value;
}

/** One field for each label, so that a nearer scope adds to the list and doesn't replace it. */
function required(check: Check, prop: string, value: string[]): object {
  check.list(prop, value, (item, label) => {
    check.qualifiedName(item, label);
    checkNotReserved(check, prop, label);
  });
  checkNotEmpty(check, prop, value);
  return Object.fromEntries(value.map((label) => [label, true]));
}

function checkNotReserved(check: Check, prop: string, label: string): void {
  check.that(!isRecommended(label), `${prop}: ${label} is reserved for the library: use another name`);
}

function checked(value: unknown, check: () => void): unknown {
  check();
  return value;
}

/** One group for each name, so that a nearer scope can override single fields. */
function byName(check: Check, prop: string, group: string, resources: object): Groups {
  return Object.fromEntries(Object.entries(resources).map(([name, value]) =>
    [`${group}.${name}`, checkFields(check, `${prop}.${name}`, checkResources(check, `${prop}.${name}`, value), RESOURCES)]));
}

/** One group for each size, and the group `sizes` with their names. */
function sizes(check: Check, prop: string, value: { [size: string]: Resources }): Groups {
  check.map(prop, value);
  checkNotEmpty(check, prop, value);
  Object.keys(value).forEach((size) => check.dnsLabel(`${prop}: a name`, size));
  return { sizes: Object.fromEntries(Object.keys(value).map((size) => [size, true])), ...byName(check, prop, 'sizes', value) };
}
