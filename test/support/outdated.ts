// `npm run test:outdated`: fails if the supported Kubernetes minors or the default versions of an engine need a review.
import { existsSync, readFileSync, readdirSync } from 'fs';
import { join } from 'path';

const ROOT = join(__dirname, '..', '..');
/** Kubernetes has a minor release every four months. PostgreSQL and MySQL release fixes every three. */
const MAX_AGE_MONTHS = 4;

export const NEWEST_KUBERNETES = { minor: 38, released: '2026-12-16' };

/** When each version was known to be the newest, and what to do when that is long ago. */
export function reviews(): { date?: string; advice: string }[] {
  const files = readdirSync(join(ROOT, 'lib/engines')).map((name) => `lib/engines/${name}/version.ts`).filter((file) => existsSync(join(ROOT, file)));
  return [
    { date: NEWEST_KUBERNETES.released, advice: `Kubernetes 1.${NEWEST_KUBERNETES.minor + 1} is due: add it with test/schemas/renew` },
    ...files.map((file) => ({
      date: readFileSync(join(ROOT, file), 'utf8').match(/newest releases on ([\d-]+)/)?.[1],
      advice: `${file}: look for newer releases, and update the date`,
    })),
  ];
}

export function outdated(today: Date, all = reviews()): string[] {
  const limit = new Date(today);
  limit.setUTCMonth(limit.getUTCMonth() - MAX_AGE_MONTHS);
  return all.filter(({ date }) => !(new Date(date ?? 0) >= limit)).map(({ advice }) => advice);
}

if (require.main === module) {
  const findings = outdated(new Date());
  findings.forEach((advice) => console.log(advice));
  process.exitCode = findings.length > 0 ? 1 : 0;
}
