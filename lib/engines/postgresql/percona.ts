import type { Check } from '../../core';
import type { PostgresVersion } from './version';

/**
 * The first minor release whose image may have a part, and the first that is known to have it. They differ if the part joined the Dockerfile after
 * a release was published, because Percona rebuilds only some tags.
 */
type Since = readonly [possibly: number, certainly: number];

/** The parts that not every image has, by major version. @see https://github.com/percona/percona-docker */
const SINCE = new Map<string, { readonly [major: string]: Since }>([
  // pgBackRest came with it
  ['Patroni', { 16: [9, 10], 17: [5, 6], 18: [1, 1] }],
  ['pg_cron', { 16: [13, 14], 17: [9, 10], 18: [3, 4] }],
  ['pg_tde', { 16: [16, Infinity] }],
]);

/** The extensions of the newest images. */
export const PERCONA_EXTENSIONS = ['pg_cron', 'pg_repack', 'pg_stat_monitor', 'pg_tde', 'pgaudit', 'set_user', 'vector'];

/** The variant with PostGIS, and what `PostgresImage.of()` needs to know about it. */
export const PERCONA_POSTGIS =
  'docker.io/percona/percona-distribution-postgresql-with-postgis (user 26, programs in /usr/pgsql-<major>/bin)';

/** Warns of a release whose image lacks Patroni or an extension, or may lack it. A mirror or a patch can replace the image. */
export function checkInPercona(check: Check, part: string, { version, major }: PostgresVersion): void {
  const minor = Number(version.split('.')[1]);
  const [possibly, certainly] = SINCE.get(part)?.[major] ?? [0, 0];
  const release = certainly === Infinity ? 'a newer major version' : `${major}.${certainly} or newer`;
  const hint = `use ${release}, or PostgresImage.of() with an image that has it`;
  if (minor < certainly) {
    check.warn('image-lacks-part',
      `Percona's image of PostgreSQL ${version} ${minor < possibly ? 'has' : 'may have'} no ${part}: ${hint}`);
  }
}
