import { Fields, MAIN, RESTART, UpdateCase, claim, deployment, edit, mounting, statefulSet } from './objects';

const ERROR = 'error claim-terminating';
const IMAGE = { [`${MAIN}.image`]: 'example.com/app:1.1' };
const FOLDER = { ...mounting({ persistentVolumeClaim: { claimName: 'files' } }), 'spec.replicas': 1 };
const deleted = (name: string, fields: Fields = {}) => claim({
  'metadata.name': name, 'metadata.deletionTimestamp': '2026-01-01T00:00:00Z', 'spec.volumeName': 'pv-1', ...fields,
});
const members = (to: Fields, ordinal: number, ofClaim?: Fields) =>
  edit(statefulSet, {}, to, deleted(`data-my-app-${ordinal}`, ofClaim));

/** Only a cluster has such claims, so the end-to-end test can't apply these cases. */
export const TERMINATING_CLAIMS: UpdateCase[] = [
  ['a restart with a Terminating claim', ...members(IMAGE, 0), [ERROR, RESTART]],
  ['a Terminating claim in another namespace', ...members(IMAGE, 0, { 'metadata.namespace': 'b' }), [RESTART]],
  ['a Terminating claim without a volume', ...members(IMAGE, 0, { 'spec.volumeName': undefined }), [RESTART]],
  ['a Terminating claim and no restart', ...members({ 'spec.minReadySeconds': 5 }, 0), []],
  ['a Terminating claim of a removed member', ...members({ 'spec.replicas': 2 }, 2), [ERROR, 'note scaled']],
  ['a Terminating claim of a remaining member', ...members({ 'spec.replicas': 2 }, 1), ['note scaled']],
  ['a Terminating claim of a Deployment that stops',
    ...edit(deployment, FOLDER, { 'spec.replicas': 0 }, deleted('files')), [ERROR, 'warning pods-stopped']],
];
