import { containersOf, isOfMembers, mapsIn } from '../../objects';
import { Finding, finding, kubectl, kubectlIn } from '../finding';
import type { Change } from '../update';

const ZONE = 'topology.kubernetes.io/zone';

/** Settings of a database, a broker or a store that are simple at its start, and need care later. */
export function* memberSettings({ type, before, after }: Change): Iterable<Finding> {
  if (type !== 'StatefulSet' || !isOfMembers(after)) {
    return;
  }
  const [old, next] = [before, after].map(({ spec }) => spec.template?.spec ?? {});
  const product = after.metadata.labels!['app.kubernetes.io/name'];
  if (product === 'postgresql' && !hasCertificate(old) && hasCertificate(next)) {
    yield finding('tls-changed', after, 'tls is added, so clients without TLS are locked out', {
      severity: 'warning',
      solution: 'first restart or correct the clients that inspect finds in plain text (docs/how-to/tls.md)',
    });
  }
  if (product === 'rabbitmq' && before.spec.replicas > 1 && hasErlangTls(old) !== hasErlangTls(next)) {
    yield finding('tls-changed', after, 'tlsBetweenMembers changes, and members with and without it can\'t connect', {
      solution: 'stop all members before the apply (docs/how-to/tls.md)',
      commands: [kubectl('scale', after, '--replicas=0')],
    });
  }
  if (before.spec.replicas > 1 && !requiresZones(old) && requiresZones(next)) {
    const message = 'zoneSpread becomes REQUIRED, so a member stays Pending if its volume is in the zone of another';
    yield finding('rollout-blocked', after, message, {
      solution: 'check the zones of the members first, and keep ZoneSpread.PREFERRED if two share one',
      commands: [kubectlIn(after, 'get', 'pods', '-o', 'wide'), `kubectl get nodes -L ${ZONE}`],
    });
  }
}

function hasCertificate(pod: object): boolean {
  return containersOf(pod).flatMap(({ volumeMounts }) => mapsIn(volumeMounts))
    .some(({ mountPath }) => mountPath === '/etc/member-tls');
}

function hasErlangTls(pod: object): boolean {
  return containersOf(pod).flatMap(({ env }) => mapsIn(env)).some(({ value }) => /-proto_dist inet_tls/.test(value));
}

function requiresZones({ topologySpreadConstraints }: any): boolean {
  return mapsIn(topologySpreadConstraints)
    .some(({ topologyKey, whenUnsatisfiable }) => topologyKey === ZONE && whenUnsatisfiable === 'DoNotSchedule');
}
