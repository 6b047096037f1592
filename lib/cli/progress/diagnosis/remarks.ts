// What a user should know of a workload, although it changes no state.
import { KubeObject, formerName, podTemplateOf, selects } from '../../../analysis/objects';
import { listenerIn } from './checks/listeners';
import type { ClusterView } from './cluster-view';
import { Diagnosis, stateOf } from './diagnosis';
import { isBug, isError } from './logs/log-lines';
import { readingOf } from './logs/read-log';
import { containersIn, isReady } from './pods/pod-state';
import { isApp, isMain } from './solutions';
import { isOfTeam } from './versions';

/** The errors of an older container have little to do with its apply. */
const NEW_SECONDS = 600;
/** An error is often followed by a line or two on the next attempt. */
const LAST_LINES = 3;
/** The further lines of a message, such as the fields of an error. */
const CONTINUATION = /^[\s}\])]/;
const RETAIN = '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}';

/** Names the deleted claims that a workload's pods still hold. As a failure, a rollback would end these pods. */
export function terminatingClaims(view: ClusterView, workload: KubeObject): Diagnosis[] {
  const template = podTemplateOf(workload);
  const claims = template ? view.list('PersistentVolumeClaim', workload) : [];
  const isHeld = (name: string): boolean => view.list('Pod', workload).some(({ metadata, spec }) =>
    !metadata.deletionTimestamp && spec.volumes?.some((volume: any) => volume.persistentVolumeClaim?.claimName === name)
    && selects(workload.spec.selector ?? { matchLabels: template!.metadata?.labels }, metadata.labels));
  return claims.filter(({ metadata, spec }) => metadata.deletionTimestamp && spec.volumeName && isHeld(metadata.name))
    .map(({ metadata: { name }, spec: { volumeName } }) => ({
      state: 'done',
      cause: 'claim-terminating',
      message: `the claim ${name} is Terminating: its volume can be deleted as soon as its pod ends`,
      object: `PersistentVolumeClaim ${name}`,
      solutions: [{
        advice: 'retain the volume before any update or restart. When the claim is gone, remove the uid from the '
          + 'volume\'s claimRef, so that the next claim of this name gets it (docs/how-to/troubleshooting-apps.md)',
        code: `kubectl patch pv ${volumeName} -p '${RETAIN}'`,
      }],
    }));
}

/** Reports another name or namespace than that of the synthesis, with the state of the workload's other diagnoses. */
export function rewritten(workload: KubeObject, others: Diagnosis[]): Diagnosis[] {
  const former = formerName(workload);
  return former === undefined ? [] : [{
    state: stateOf(others),
    cause: 'rewritten',
    message: `it was synthesised as ${former}, and its host names and permissions are still for that name`,
    solutions: [{ advice: 'set the name and the namespace in the cdk8s program (docs/how-to/kustomize.md)' }],
  }];
}

/** The report of members or their controller if the backups in their path can't be opened. */
export const OTHER_PASSPHRASE = /is encrypted with another passphrase/;
export const NEW_PATH = 'if you no longer have that passphrase, or don\'t need those backups, start in a new path';

/** Adds the way on without the passphrase, as after a stage was removed and created again. */
export function withOtherPath(diagnosis: Diagnosis): Diagnosis {
  const { message, evidence = [], solutions = [] } = diagnosis;
  const isMet = [message, ...evidence].some((line) => OTHER_PASSPHRASE.test(line) && !line.includes('restoreFrom'));
  return isMet ? { ...diagnosis, solutions: [...solutions, { prop: 'backup.path', advice: NEW_PATH }] } : diagnosis;
}

/** A first deploy whose migration has failed has applied all but the workload of an app. */
export const NO_WORKLOAD: Diagnosis = { state: 'done', cause: 'no-pods', message: 'it has no Deployment, and so no pods' };

/** Notes an app or a scheduled job that does nothing, which is easily forgotten after a maintenance window. */
export function stopped(workload: KubeObject): Diagnosis[] {
  const { kind, spec } = workload;
  if (!isOfTeam(workload)) {
    return [];
  }
  if (kind === 'CronJob' && spec.suspend) {
    return [{ state: 'done', cause: 'suspended', message: 'it is suspended, and starts no runs' }];
  }
  return spec.replicas === 0
    ? [{ state: 'done', cause: 'no-pods', message: 'it is scaled to zero, and has no pods' }] : [];
}

/** Says so if an app is done without having answered a request, and shows the errors of its log. */
export function weakCheck(view: ClusterView, workload: KubeObject, pods: KubeObject[]): Diagnosis[] {
  const pod = isApp(workload) ? pods.find(isReady) : undefined;
  const containers = pod ? containersIn({ view, workload, pod }) : [];
  const main = containers.find((one) => one.container && isMain(one));
  const probes = ['startup', 'readiness'].flatMap((kind) => main?.container[`${kind}Probe`] ?? []);
  if (main === undefined || probes.some(({ tcpSocket }) => tcpSocket === undefined)) {
    return [];
  }
  const remark: Diagnosis = probes.length > 0
    ? { state: 'done', cause: 'port-only', message: 'only its port was checked: for HTTP, use Health.single(path)' }
    : { state: 'done', cause: 'no-probe', message: 'it runs, and has no probe: a crash after minReady isn\'t seen' };
  if (view.secondsSince(main.status.state?.running?.startedAt) > NEW_SECONDS) {
    return [remark];
  }
  const log = view.logOf(main.pod, main.container.name, false, true);
  const { lines, evidence, solutions } = readingOf(main, log, false);
  if (lines.length === 0) {
    return [remark];
  }
  const details = { message: `${remark.message}. Its log has errors`, object: `Pod ${main.pod.metadata.name}` };
  const isOutcome = (line: string): boolean => isError(line) || listenerIn(line) !== undefined;
  const outcome = evidence.filter((line) => isOutcome(line) || !CONTINUATION.test(line))
    .slice(-LAST_LINES).filter(isOutcome).slice(-1);
  const hasErrors = solutions.length > 0 || evidence.some(isBug) || outcome.some(isError);
  return [hasErrors ? { ...remark, ...details, evidence, solutions } : remark];
}
