import { isDeepStrictEqual } from 'util';
import {
  KubeObject, ObjectSet, componentOf, containersOf, idOf, isGate, isOfMembers, namespaceOf, podTemplateOf,
  templateChanges,
} from '../../../analysis/objects';
import { Program, constructName, isOfTeam, mainContainerOf, versionChange, versionOf } from '../../progress/diagnosis';
import { Change, Finding, UpdateReport, updateOf } from '../../../analysis/updates';
import { constructOf } from './order';

/** The fields that the library derives from others. */
const OWN_FIELD = /cdk8s-patterns\/|\benv\[AFTER_|checkov\.io\/|kube-score\/|labels\.app\.kubernetes\.io\/version$/;
/** The names in a plan for the fields of a pod template. The first match counts, and the rest are other settings. */
const SETTINGS: [field: RegExp, phrase: string][] = [
  [/\]\.resources\./, 'the resources change'],
  [/\]\.\w+Probe\b/, 'the probes change'],
  [/^volumes|\]\.volumeMounts/, 'files or volumes change'],
  [/\]\.envFrom|cdk8s-patterns\/inputs$/, 'the configuration changes'],
  [/^(initC|c)ontainers$/, 'the containers change'],
];
const OTHER_SETTINGS = 'settings of the pods change';
/** The container whose command or arguments a field is of. */
const COMMAND_OF = /\[([^\]]+)\]\.(?:command|args)\b/;
/** These are compared by their values. */
const IMAGE_OR_VARIABLE = /\]\.(image$|env\b)/;

/** A phrase with a colon reads alike for one subject and for several. Another has a singular and a plural. */
type Phrase = [singular: string, plural?: string];

/** Whether a changed field only follows from another change. */
export const isOwnField = (field: string): boolean => OWN_FIELD.test(field);

/** Returns what a deploy does to the apps and servers, in plain words. It has no value of a variable. */
export function summaryOf(
  report: UpdateReport, manifests: KubeObject[], pruned: KubeObject[], live: ObjectSet,
): string[] {
  const actions = new Map(report.objects.map(({ object, action }) => [idOf(object), action]));
  const subjects = manifests.filter((object) => actions.has(idOf(object)) && (isOfTeam(object) || isServer(object)));
  const existing = subjects.filter((object) => actions.get(idOf(object)) === 'changed');
  const changes = new Map(updateOf(existing.map((object) => live.get(idOf(object))!), existing).changes
    .map((change) => [idOf(change.after), change]));
  const phrases = [
    ...existing.map((object) => ({ object, said: ofChange(changes.get(idOf(object))!, report.findings) })),
    ...subjects.filter((object) => !existing.includes(object)).map((object) => ({ object, said: [ofNew(object)] })),
    ...pruned.filter((object) => isOfTeam(object) && object.kind !== 'Job')
      .map((object) => ({ object, said: [[' is removed', ' are removed'] as Phrase] })),
  ].flatMap(({ object, said }) => said.map((phrase) => ({ object, phrase })));
  const isSpread = new Set(phrases.map(({ object }) => namespaceOf(object))).size > 1;
  return [...Map.groupBy(phrases, ({ phrase }) => phrase[0]).values()].map((alike) => {
    const names = new Set(alike.map(({ object }) => isSpread ? constructOf(object) : constructName(object)));
    const [singular, plural = singular] = alike[0].phrase;
    return `${[...names].join(', ')}${names.size > 1 ? plural : singular}`;
  });
}

function isServer(object: KubeObject): boolean {
  return ['StatefulSet', 'Deployment', 'Cluster'].includes(object.kind)
    && (isOfMembers(object) || componentOf(object) === 'pooler');
}

function ofNew(object: KubeObject): Phrase {
  const image = isOfTeam(object) ? mainContainerOf(object)?.image : undefined;
  const version = typeof image === 'string' ? ` with ${versionOf(image)}` : '';
  return object.kind === 'Job' && !object.spec.suspend
    ? [` runs${version}`, ` run${version}`] : [` is added${version}`, ` are added${version}`];
}

function ofChange(change: Change, findings: Finding[]): Phrase[] {
  const { before, after, fields } = change;
  const details = [...imagesOf(change), ...isOfTeam(after) ? [...variablesOf(change), ...settingsOf(change)] : []];
  const restarts = findings.some(({ rule, object }) => rule === 'restart' && idOf(object) === idOf(after));
  const count = ['replicas', 'instances'].find((field) => fields.includes(`spec.${field}`));
  return [
    ...[...new Set(details)].map((detail): Phrase => [`: ${detail}`]),
    ...count ? [[`: ${before.spec[count]} → ${after.spec[count]} pods`] as Phrase] : [],
    ...fields.includes('spec.schedule') ? [[`: ${before.spec.schedule} → ${after.spec.schedule}`] as Phrase] : [],
    ...restarts && (details.length === 0 || isServer(after)) ? [[' restarts', ' restart'] as Phrase] : [],
  ];
}

/** Returns the containers that both versions have. */
function pairsOf({ before, after }: Change): [old: Program, next: Program][] {
  const [old, next] = [before, after].map((object) => containersOf(podTemplateOf(object)?.spec));
  return next.flatMap((one) =>
    old.filter(({ name }) => name === one.name).map((other): [Program, Program] => [other, one]));
}

function imagesOf(change: Change): string[] {
  const [oldMain, main] = [change.before, change.after].map(mainContainerOf);
  return pairsOf(change).filter(([old, next]) => old.image && next.image && old.image !== next.image)
    .filter(([, next]) => next.name === main?.name || isOfTeam(change.after))
    .map(([old, next]) => {
      const isLikeMain = old.image === oldMain?.image && next.image === main?.image;
      return `${isLikeMain ? '' : `${next.name} `}${versionChange(old.image!, next.image!)}`;
    });
}

function variablesOf(change: Change): string[] {
  return pairsOf(change).flatMap((pair) => {
    const [old, next] = pair.map(({ env = [] }) =>
      new Map(env.filter((one) => !isGate(one)).map((one) => [one.name, one])));
    return [...new Set([...old.keys(), ...next.keys()])]
      .filter((name) => !isDeepStrictEqual(old.get(name), next.get(name)))
      .map((name) => `${name} ${!old.has(name) ? 'is added' : !next.has(name) ? 'is removed' : 'changes'}`);
  });
}

function settingsOf(change: Change): string[] {
  return templateChanges(change).filter((field) => !IMAGE_OR_VARIABLE.test(field)).flatMap((field) => {
    const container = COMMAND_OF.exec(field)?.[1];
    if (container !== undefined) {
      return `the command ${container === mainContainerOf(change.after)?.name ? '' : `of ${container} `}changes`;
    }
    return SETTINGS.find(([pattern]) => pattern.test(field))?.[1] ?? (isOwnField(field) ? [] : OTHER_SETTINGS);
  });
}
