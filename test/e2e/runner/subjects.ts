import { Run } from './plan';

const programs = (...paths: string[]): string[] => paths.map((path) => `lib/programs/cdk8s_patterns/${path}`);
const commands = (...names: string[]): string[] => names.map((name) => `lib/cli/commands/${name}/`);
const engine = (name: string): string[] => [`lib/engines/${name}/`, ...programs(`${name}/`)];

const BACKUPS = ['lib/backup/', 'lib/replicated/backup-', ...programs('backup/', 'archive/')];
const CERTIFICATES = [
  'lib/engines/server-tls', 'lib/engines/generated-certificate', 'lib/replicated/certificate',
  'lib/workload/server-trust', ...programs('engine/controller/certificates'),
];
const CONTROLLER = programs('engine/');
const DELIVERY = ['lib/app/migration/', 'lib/pod/config/programs-', 'lib/workload/apply-status'];
const DEPLOY = ['lib/cli/releases/', 'lib/cli/progress/', ...commands('deploy', 'rollback')];
const PODS = ['lib/pod/pod-template', 'lib/pod/runtime-defaults', 'lib/pod/as-built', 'lib/pod/container'];
const TASKS = ['lib/cli/databases/', ...commands('shell', 'run', 'logs', 'dump', 'load', 'inspect')];

/**
 * The code that scenarios outside of the round are about, as beginnings of paths. A file has the subjects of all
 * patterns that match it.
 */
export const SUBJECTS: [files: RegExp, subject: string[]][] = [
  [/^\d/, CONTROLLER],
  [/^app\//, ['lib/app/']],
  [/^(bad-day|tasks)\//, TASKS],
  [/^(cert-manager|encryption)\/|certificates/, CERTIFICATES],
  [/^(deploy|teams)\//, DEPLOY],
  [/^drivers\//, ['lib/pod/connection-proxy']],
  [/^expansion\//, ['lib/workload/expansion-controller', ...programs('expansion/')]],
  [/^(gitops|helm)\//, DELIVERY],
  [/^(hibernation|operations)\//, CONTROLLER],
  [/^import\//, ['lib/replicated/import/', ...programs('postgresql/importer/')]],
  [/^monitoring\/|alerts/, ['lib/workload/alert', 'lib/workload/availability-alerts', ...programs('metrics/')]],
  [/^mysql\//, engine('mysql')],
  [/^operators\//, ['lib/replicated/cloudnative-pg/', 'lib/replicated/operators/']],
  [/^pooler\//, ['lib/replicated/pooler/']],
  [/^postgresql\//, engine('postgresql')],
  [/^profiles\//, ['lib/defaults/cluster-profile', 'lib/defaults/platforms']],
  [/^prove\//, [...commands('prove'), ...programs('prove/')]],
  [/^rabbitmq\//, engine('rabbitmq')],
  [/^(readme|starter|walkthroughs)\//, ['apps/starter/', ...commands('init'), ...DEPLOY]],
  [/^real\//, ['apps/real/', ...PODS]],
  [/^recipes\//, ['apps/recipes/', ...PODS]],
  [/^snapshots\/|backup|second-disaster/, BACKUPS],
  [/^status\//, commands('status')],
  [/^traefik\//, ['lib/app/exposure/']],
  [/^updates\//, ['lib/analysis/updates/']],
  [/^valkey\//, engine('valkey')],
];

/** Returns the paths whose change makes a result stale. For a mutation, these are the scenarios that it proves. */
export function subjectOf({ file, mutates }: Run): string[] {
  if (mutates.length > 0) return mutates.map((proved) => `test/e2e/${proved}`);
  return SUBJECTS.flatMap(([files, subject]) => (files.test(file) ? subject : []));
}
