import { literal } from '../past/rows/mysql-syntax';
import type { MarkerStatements } from './load-markers';

const TABLE = 'mysql.cdk8s_patterns_loads';

/** The shell functions with which a program in the pod writes and removes the marker of `$digest`. */
export const MARKER_FUNCTIONS = `
hex=$(printf %s "$database" | od -An -v -tx1 | tr -d ' \\n')
mark() { root mysql "replace into ${TABLE} values (x'$hex', '$digest', '$1', unix_timestamp())"; }
unmark() { root mysql "delete from ${TABLE} where db = x'$hex' and digest = '$digest'"; }`;

/** A marker is `unknown` from before the first change, until the program in the pod has seen the outcome. */
export const MYSQL_MARKERS: MarkerStatements = {
  clientArguments: ['--batch', '--skip-column-names', '--execute'],
  list: (database) => `create table if not exists ${TABLE} (
      db varbinary(256), digest char(64), state varchar(16), at bigint, primary key (db, digest));
    select concat_ws(' ', digest, state, at, unix_timestamp() - at) from ${TABLE} where db = ${literal(database)}`,
  remove: (database, digest) =>
    `delete from ${TABLE} where db = ${literal(database)}${digest ? ` and digest = '${digest}'` : ''}`,
};
