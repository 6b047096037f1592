import { Finding, finding, listed } from '../finding';
import { idOf, isOfMembers } from '../../objects';
import type { Update } from '../update';

/** Each controller knows only its own cluster, so none waits for another. */
export function simultaneousRestarts(findings: Finding[], update: Update): Finding[] {
  const ids = new Set(findings.filter(({ rule }) => rule === 'restart').map(({ object }) => idOf(object)));
  const clusters = update.after.ofType('StatefulSet').filter((set) => isOfMembers(set) && ids.has(idOf(set)));
  const message = `${clusters.length} databases, brokers or stores restart at the same time, as after an update of the `
    + `library: ${listed(clusters.map(({ metadata }) => metadata.name))}. None waits for another, so the clients of `
    + 'all reconnect in the same minutes';
  const solution = 'to spread that, apply one chart at a time (docs/how-to/upgrade.md#deploy-one-chart-at-a-time)';
  return clusters.length > 1 ? [finding('simultaneous-restarts', clusters[0], message, { solution })] : [];
}
