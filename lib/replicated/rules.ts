import type { ApiObject } from 'cdk8s';
import { quote } from '../core';
import { EngineSpec } from '../engines';
import { isPatched } from '../core/manifest';
import type { Permission } from '../workload';
import type { Cluster } from './cluster';
import { LONGEST_SUFFIX } from './spec-check';

/** A rule for all engines. Returns its violations. */
type Rule = (cluster: Cluster, permissions: Permission[]) => string[];

const RULES: Rule[] = [
  distinctSelectors, roleLabelsCanBeSet, noRoleLabelsInTemplate, reloadableFilesExist, programsExist, knownInterpreters, shortNames,
];

/** Returns the contradictions between the fields of an engine's spec. `permissions`: those of the members and of the controller. */
export function brokenRules(cluster: Cluster, permissions: Permission[]): string[] {
  return RULES.flatMap((rule) => rule(cluster, permissions));
}

/** Returns the errors that only a patch can cause. Runs at every synthesis. */
export function brokenByPatch(statefulSet: ApiObject, spec: EngineSpec): string[] {
  if (!isPatched(statefulSet)) {
    return [];
  }
  const patched = statefulSet.toJson();
  return [...onDeleteNeedsController(patched, spec), ...tokenNeedsRights(patched, spec)];
}

/** Two Services with the same selector and port would suggest roles that they don't distinguish. */
function distinctSelectors({ spec: { endpoints } }: Cluster): string[] {
  const selectors = endpoints.map(({ roleLabels = {} }) => JSON.stringify(Object.entries(roleLabels).sort()));
  return endpoints.flatMap(({ suffix, ports }, i) => {
    const first = endpoints.findIndex((other, j) => j === i || (selectors[j] === selectors[i] && other.ports.some((port) => ports.includes(port))));
    return first === i ? [] : [`the endpoints '${endpoints[first].suffix}' and '${suffix}' select the same members: give them different roleLabels, or leave one of them out`];
  });
}

/** A Service has no endpoints unless a program sets the labels of its selector. */
function roleLabelsCanBeSet({ spec: { endpoints } }: Cluster, permissions: Permission[]): string[] {
  const isSet = permissions.some(({ apiGroup, resource, verbs }) => apiGroup === '' && resource === 'pods' && verbs.some((verb) => ['patch', 'update'].includes(verb)));
  return endpoints.filter(({ roleLabels = {} }) => !isSet && Object.keys(roleLabels).length > 0).map(({ suffix, roleLabels }) =>
    `the endpoint '${suffix}' selects members with ${Object.entries(roleLabels!).map(([label, value]) => `${label}=${value}`).join(', ')}, and neither they nor the controller may label pods: add a right to patch pods, or leave roleLabels out`);
}

/** A role label in the pod template would send traffic to members that don't have this role. */
function noRoleLabelsInTemplate({ spec: { endpoints }, labels }: Cluster): string[] {
  return endpoints.flatMap(({ suffix, roleLabels = {} }) => Object.keys(roleLabels).filter((label) => label in labels.pod).map((label) =>
    `its pod template has the label ${label}=${labels.pod[label]}, by which the endpoint '${suffix}' selects members by role: rename the label in metadata.labels or PatternDefaults`));
}

/** A misspelt name in `reloadable` would let a change of the file restart the members. */
function reloadableFilesExist({ spec: { folder } }: Cluster): string[] {
  return (folder?.reloadable ?? []).filter((file) => !(file in folder!.files)).map((file) =>
    `folder.reloadable has ${quote(file)}, and the folder has only ${Object.keys(folder!.files).sort().join(', ')}: correct the name, or add the file`);
}

/** Commands that run in a member's containers, by the props that set them. */
function commandsOf(spec: EngineSpec): (readonly [string, string[]])[] {
  return [
    ['command', spec.command],
    ['preStop', spec.preStop ?? []],
    ...(['startup', 'readiness', 'liveness'] as const).map((role) => [role, spec[role]?._strings() ?? []] as const),
  ];
}

/** A command that names a missing file fails when the container starts or, for a hook, when it stops. */
function programsExist({ spec }: Cluster): string[] {
  const { folder, sidecars = [], init = [] } = spec;
  const helpers = [...sidecars, ...init].map(({ name, command = [] }) => [`the command of ${name}`, command] as const);
  return folder === undefined ? [] : [...commandsOf(spec), ...helpers].flatMap(([prop, command]) => command
    .filter((word) => word.startsWith(`${folder.path}/`) && !(word.slice(folder.path.length + 1) in folder.files))
    .map((word) => `${prop} names ${word}, which isn't in the folder (${Object.keys(folder.files).sort().join(', ')}): correct the name, or add the file`));
}

/** A Python program in the folder needs an interpreter in the members' image, which `tools` must declare. */
function knownInterpreters({ spec, tools }: Cluster): string[] {
  const { folder, image } = spec;
  return folder === undefined ? [] : commandsOf(spec).flatMap(([prop, command]) => {
    const at = command.findIndex((word) => word.startsWith(`${folder.path}/`) && word.endsWith('.py'));
    const isKnown = at < 0 || (tools.image === image && command.slice(0, at).join(' ') === tools.interpreter.join(' '));
    return isKnown ? [] : [`${prop} runs ${command[at]} by '${command.slice(0, at).join(' ')}' in ${image}, and tools say that ${tools.image} has ${tools.interpreter.join(' ')}: give tools with the members' image and its interpreter`];
  });
}

/** Derived names must be valid for a cluster name of 40 characters. */
function shortNames({ spec: { endpoints } }: Cluster): string[] {
  return endpoints.filter(({ suffix }) => suffix.length > LONGEST_SUFFIX).map(({ suffix }) =>
    `the endpoint's suffix '${suffix}' must have at most ${LONGEST_SUFFIX} characters, so that the Service's name fits with any cluster name: use a shorter one`);
}

/** With OnDelete and without a controller, pods are never updated. */
function onDeleteNeedsController({ spec }: any, { controller }: EngineSpec): string[] {
  return spec?.updateStrategy?.type === 'OnDelete' && controller === undefined
    ? ['the StatefulSet\'s update strategy is OnDelete, and there is no controller that would delete pods: the members would never be updated, so leave the patch out']
    : [];
}

/** A token without permissions is useful only to an attacker. */
function tokenNeedsRights({ spec }: any, { rights = [] }: EngineSpec): string[] {
  return spec?.template?.spec?.automountServiceAccountToken === true && rights.length === 0
    ? ['the members\' pods mount a token, and they have no rights: add rights to the engine, or leave the patch out']
    : [];
}
