import { KubeObject, idFor, isOfMembers, namespaceOf, podTemplateOf } from '../../objects';
import { Finding, finding } from '../finding';
import type { Change, Update } from '../update';

export const UPGRADE_PAGE = 'docs/how-to/postgresql-upgrade.md';
/** The annotation in which the members record the progress of an upgrade. See `upgrade_record.py`. */
const RECORD = 'cdk8s-patterns/upgrade';

/** Whether a ConfigMap of a cluster records how far a major upgrade is. */
export const hasUpgradeRecord = ({ metadata }: KubeObject): boolean => metadata.annotations?.[RECORD] !== undefined;

/** Returns the finding of a change that starts or reverts PostgreSQL's major upgrade by `upgradeFrom`. */
export function upgradeInPlace({ before, after }: Change, update: Update): Finding | undefined {
  if (!isOfMembers(before) || !isOfMembers(after)) {
    return undefined;
  }
  const [old, next] = [before, after].map(versionsOf);
  const converted = convertedTo(update.before.get(idFor('ConfigMap', namespaceOf(after), `${after.metadata.name}-config`)));
  if (converted > next.major) {
    return finding('major-version', after, `the data is upgraded to PostgreSQL ${converted}, and ${next.major} doesn't start on it`,
      { solution: `keep version ${converted}, or restore a backup of ${next.major} into a new database (${UPGRADE_PAGE})` });
  }
  if (old.from !== undefined && old.from === next.major) {
    return finding('major-version', after, `the upgrade to PostgreSQL ${old.major} is reverted, which the controller refuses if the data is upgraded already`,
      { severity: 'warning', solution: `check with \`status\` that PostgreSQL ${old.from} still serves, or restore a backup (${UPGRADE_PAGE})` });
  }
  if (next.from === undefined || (old.from === next.from && old.major === next.major)) {
    return undefined;
  }
  if (old.major !== next.major && old.major !== next.from) {
    return finding('major-version', after, `upgradeFrom is PostgreSQL ${next.from}, but the cluster runs ${old.major}`,
      { solution: 'set upgradeFrom to the version that the cluster runs, and version to a newer one' });
  }
  const risk = after.spec.replicas === 1 ? ', and no replica keeps the old data meanwhile' : '';
  return finding('irreversible', after, `pg_upgrade converts the data from PostgreSQL ${next.from} to ${next.major} while all clients pause${risk}`,
    { solution: `take a backup, and apply it without an automatic rollback of Helm or Flux (${UPGRADE_PAGE})` });
}

/** Returns the major version of an upgrade that is past its point of no return, or 0. */
function convertedTo(config?: KubeObject): number {
  try {
    const { phase, major } = JSON.parse(config!.metadata.annotations![RECORD]);
    return ['upgraded', 'done'].includes(phase) ? major : 0;
  } catch {
    return 0;
  }
}

function versionsOf(members: KubeObject): { major: number; from?: number } {
  const variables: any[] = podTemplateOf(members)?.spec.containers?.[0]?.env ?? [];
  const upgrade = variables.find(({ name }) => name === 'MAJOR_UPGRADE');
  return { major: parseInt(members.metadata.labels!['app.kubernetes.io/version']), from: upgrade && parseInt(upgrade.value) };
}
