// `npm run test:outdated`: fails if the supported Kubernetes minors or a default image need a review.
import { readFileSync } from 'fs';
import { join } from 'path';

const ROOT = join(__dirname, '..', '..');
/** Kubernetes has a minor release every four months. PostgreSQL and MySQL release fixes every three. */
const MAX_AGE_MONTHS = 4;

export const NEWEST_KUBERNETES = { minor: 38, released: '2026-12-16' };

/** The repositories whose tags follow from the versions of an engine. Its version.ts has the date of their review. */
const ENGINES = {
  mysql: ['docker.io/library/mysql'],
  postgresql: ['docker.io/percona/percona-distribution-postgresql', 'ghcr.io/cloudnative-pg/postgresql'],
  rabbitmq: ['docker.io/library/rabbitmq'],
  valkey: ['docker.io/valkey/valkey'],
};
/** The other default images, with the date of their review. */
const IMAGES = {
  'docker.io/library/haproxy:3.2.31-alpine': '2027-01-02',
  'docker.io/library/python:3.15.3-alpine3.25': '2027-01-02',
  'docker.io/restic/restic:0.20.0': '2027-01-09',
  'ghcr.io/cloudnative-pg/pgbouncer:1.26.2': '2027-01-02',
};
/** Part of the pod template of a `OneOffJob`, which would run again with another tag. */
const FROZEN = ['docker.io/library/haproxy:3.2.26-alpine', 'docker.io/library/python:3.13.18-alpine3.24'];
/** The last day of fixes for each series that isn't marked as ended. @see https://endoflife.date */
export const ENDS = {
  mysql: { 8.4: '2032-04-30', 9.7: '2034-04-30' },
  postgresql: { 16: '2028-11-09', 17: '2029-11-08', 18: '2030-11-14' },
  rabbitmq: { 4.3: '2027-01-31', 4.4: '2027-07-31' },
  valkey: { 9.1: '2031-05-19', 9.2: '2031-11-19' },
};

/** When each version was known to be the newest, and what to do when that is long ago. */
export function reviews(): { date?: string; advice: string }[] {
  return [
    { date: NEWEST_KUBERNETES.released, advice: `Kubernetes 1.${NEWEST_KUBERNETES.minor + 1} is due: add it with test/schemas/renew` },
    ...Object.entries(ENGINES).map(([engine, repositories]) => ({
      date: readFileSync(join(ROOT, `lib/engines/${engine}/version.ts`), 'utf8').match(/newest releases on ([\d-]+)/)?.[1],
      advice: `${repositories.join(', ')}: look for newer releases, and update the date in lib/engines/${engine}/version.ts`,
    })),
    ...Object.entries(IMAGES).map(([image, date]) => ({ date, advice: `${image}: look for a newer tag, and update the date in test/support/outdated.ts` })),
  ];
}

/** Whether a default image is reviewed, or frozen on purpose. One whose tag is computed is given without it. */
export function isWatched(image: string): boolean {
  return [...Object.values(ENGINES).flat(), ...Object.keys(IMAGES), ...FROZEN].includes(image);
}

export function outdated(today: Date, all = reviews()): string[] {
  const limit = new Date(today);
  limit.setUTCMonth(limit.getUTCMonth() - MAX_AGE_MONTHS);
  return all.filter(({ date }) => !(new Date(date ?? 0) >= limit)).map(({ advice }) => advice);
}

/** Returns advice for each series that has ended by this day, and isn't marked. */
export function endedSeries(today: Date): string[] {
  return Object.entries(ENDS).flatMap(([engine, ends]) => Object.entries(ends)
    .filter(([, end]) => new Date(end) < today)
    .map(([series]) => `${engine} ${series} has ended: mark it in lib/engines/${engine}/version.ts`));
}

if (require.main === module) {
  const findings = [...outdated(new Date()), ...endedSeries(new Date())];
  findings.forEach((advice) => console.log(advice));
  process.exitCode = findings.length > 0 ? 1 : 0;
}
