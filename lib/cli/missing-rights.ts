const LIST = 'docs/how-to/teams.md#what-needs-the-clusters-administrator';

/** The refusals that the administrator of a namespace meets, each with the way out. */
const ADVICE: [refusal: RegExp, advice: string][] = [
  [/cannot (get|create|patch) resource "(namespaces|priorityclasses|storageclasses|volumeattributesclasses)"/,
    'Namespaces, PriorityClasses and StorageClasses belong to the cluster\'s administrator. Refer to existing ones by '
    + `their names, as a project of init --namespace-only does (${LIST}).`],
  [/Resources:\["volumesnapshots"\]|cannot \w+ resource "\w+" in API group "monitoring\./,
    `The ClusterRole admin lacks this right, so ask the cluster's administrator for it (${LIST}).`],
];

/** Returns the way out of an error, if it is such a refusal. */
export function adviceOnRights(message: string): string[] {
  return ADVICE.filter(([refusal]) => refusal.test(message)).map(([, advice]) => advice);
}
