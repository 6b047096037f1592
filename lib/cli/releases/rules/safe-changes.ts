import {
  KubeObject, ObjectSet, componentOf, differences, displayName, idFor, isOfMembers, namespaceOf, podSpecOf, podTemplateOf,
  targetsOfPod,
} from '../../../analysis/objects';
import { OPERATOR_CLUSTER, parsed } from '../../progress/diagnosis';
import { Change, Update, listed } from '../../../analysis/updates';
import { isDisposable } from './disposable';

const METADATA = /^metadata\.(labels|annotations\.(?!cdk8s-patterns\/(expansion|hibernated|when-scaled)|cnpg\.io\/))/;
const OF_STATEFUL_APP = /^spec\.(template|minReadySeconds|updateStrategy|revisionHistoryLimit)/;
const OF_OPERATOR = /^spec\.(resources|affinity|topologySpreadConstraints|priorityClassName|postgresql\.parameters)/;
const OF_MEMBERS = [
  /^spec\.template\.(metadata|spec\.(affinity|nodeSelector|tolerations|topologySpreadConstraints|priorityClassName|imagePullSecrets))/,
  /[cC]ontainers\[[^\]]+\]\.(resources|image|\w+Probe|env\[[^\]]+\]\.value$)/,
  /\.volumes\[[^\]]+\]\.(emptyDir\.sizeLimit|.*configMap\.name)$/,
];
/** The files of members and controllers, and the fields in them, that follow from `resources` and `parameters`. */
const SETTINGS = [
  /^(patroni\.yml|parameters\.json|my\.cnf|rabbitmq\.conf)/,
  /^(want|config)\.json\.(revision|memory|addsKeys|config\.cdk8s_patterns\.managed\.parameters)\b/,
  // PostgreSQL doesn't start with the previous values of these two once a slot or a transaction needs the new ones
  /^(want|config)\.json\.(startupParameters|parameters|config\.postgresql\.parameters)\b(?!\.(wal_level|max_prepared_transactions))/,
];

/** Returns the changes of an update that aren't on the list of those that an apply of the previous manifests takes back. */
export function unsafeChanges(update: Update): string[] {
  const added = update.added.filter((object) => !isDisposable(object) && !/Secret$/.test(object.kind));
  return [
    ...added.map((object) => `${displayName(object)} is new, and may hold data`),
    ...update.changes.flatMap((change) => {
      const unknown = [...change.fields.filter((field) => !isSafe(field, change)), ...unsafeSettings(change, update)];
      return [
        ...unknown.length > 0 ? [`changes in ${listed(unknown)}, which isn't known to be reversible`] : [],
        ...changesBinding(change) ? ['connects to another server, which may have new data'] : [],
      ].map((problem) => `${displayName(change.after)} ${problem}`);
    }),
  ];
}

/** Whether a binding names another place, or another one replaces it. */
function changesBinding({ type, before, after, fields }: Change): boolean {
  if (type === 'ConfigMap' && after.metadata.name.includes('-binding-')) {
    return fields.some((field) => /^data\.(host|database|bucket|shared-by)$/.test(field));
  }
  const [old, next] = [before, after].map((object): string[] => (podTemplateOf(object)?.spec.volumes ?? [])
    .map(({ name }) => name).filter((name: string) => name.startsWith('binding-')));
  return old.some((name) => !next.includes(name)) && next.some((name) => !old.includes(name));
}

function isSafe(field: string, { type, after }: Change): boolean {
  if (METADATA.test(field)) {
    return true;
  }
  if (type === 'StatefulSet') {
    return (isOfMembers(after) ? OF_MEMBERS : [OF_STATEFUL_APP]).some((pattern) => pattern.test(field));
  }
  return type === OPERATOR_CLUSTER ? OF_OPERATOR.test(field) : isDisposable(after) && !(componentOf(after) === 'import' && /\.command/.test(field));
}

function unsafeSettings({ before, after }: Change, update: Update): string[] {
  if (!podTemplateOf(after) || !(isOfMembers(after) || componentOf(after) === 'controller')) {
    return [];
  }
  return differences(filesOf(before, update.before), filesOf(after, update.after)).filter((path) => !SETTINGS.some((pattern) => pattern.test(path)));
}

function filesOf(workload: KubeObject, objects: ObjectSet): object {
  const names = new Set(targetsOfPod(podSpecOf(workload)).filter(({ type }) => type === 'ConfigMap').map(({ name }) => name));
  const files: { [file: string]: any } = {};
  for (const name of names) {
    for (const [file, text] of Object.entries<string>(objects.get(idFor('ConfigMap', namespaceOf(workload), name))?.data ?? {})) {
      // several ConfigMaps can have a file of the same name
      files[file in files || name.endsWith('-backup-config') ? `${name}/${file}` : file] = file.endsWith('.json') ? parsed(text) ?? text : text;
    }
  }
  return files;
}
