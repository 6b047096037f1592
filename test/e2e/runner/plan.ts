import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { OWN_APPS, SMOKE, sortKey } from '../folders';

export const ROOT = join(__dirname, '../../..');
const E2E = join(ROOT, 'test/e2e');

/** One file of scenarios with one series of an engine. */
export interface Run {
  /** `mysql-9.7 04-lost-primary` */
  readonly name: string;
  readonly target: string;
  /** Below test/e2e. */
  readonly file: string;
  /** Whether it uses the app that the previous file of its target has left. */
  readonly sharesApp: boolean;
  /** Arguments for .ci/provide. */
  readonly needs: string[];
}

const MAIN = ['postgresql-18', 'mysql-9.7', 'rabbitmq-4.3', 'valkey-9.1'];
const [POSTGRESQL, MYSQL, RABBITMQ, VALKEY] = MAIN;
const NATS = 'nats-2.15';
export const TARGETS = [...MAIN, 'postgresql-17', 'postgresql-16', 'mysql-8.4', 'rabbitmq-4.2', 'rabbitmq-4.4', NATS];

/** The first pattern that matches a file has its targets, so a new file is in the plan by itself. */
const TARGETS_OF: [RegExp, string[]][] = [
  [new RegExp(`^(${SMOKE.join('|')})-`), TARGETS],
  // the apps of the first three releases have PostgreSQL 17
  [/^33-/, [...MAIN, 'postgresql-17']],
  [/^48-/, ['mysql-8.4', 'rabbitmq-4.2']],
  // only its stand-ins have CloudNativePG, pg_cron and wal2json
  [/^(operators\/|comparison\/|postgresql\/50-)/, ['postgresql-17']],
  [/^(monitoring\/|snapshots\/71-)/, [POSTGRESQL, MYSQL]],
  [/^prove\/81-/, [POSTGRESQL, MYSQL, RABBITMQ]],
  [/^(\d|(operations|cert-manager|drivers|expansion|helm|hibernation|pauses|prove)\/)/, MAIN],
  [/^(mysql\/|updates\/mysql-)/, [MYSQL]],
  [/^deletions\/added-/, MAIN],
  [/^(rabbitmq\/|deletions\/rabbitmq-)/, [RABBITMQ]],
  [/^(valkey\/|deletions\/valkey-)/, [VALKEY]],
  [/^nats\//, [NATS]],
  [/./, [POSTGRESQL]],
];

/** What the runs with a matching name need beside their target's images. `$1` is the pattern's first group. */
const NEEDS: [RegExp, string[]][] = [
  [/\/(6\d|81|82|86|89|97)-|deploy\/|valkey\/53-|in-place/, ['s3']],
  [/ 21-|mutation\/(fsync|flush|sync)/, ['power']],
  [/ snapshots\/|\/(44|73|78)-/, ['snapshots']],
  [/\/(77|78)-/, ['cert-manager']],
  [/\/(78|79)-|valkey\/55-|postgresql\/60-/, ['prometheus']],
  [/ (operators|comparison)\//, ['cloudnative-pg']],
  [/ teams\//, ['external-secrets']],
  [/ traefik\//, ['traefik']],
  [/ 18-|patroni-settings/, ['api-server']],
  [/-lost-node| (drivers|recipes)\//, ['kubelet']],
  [/ (drivers|recipes|walkthroughs)\//, ['test/e2e/drivers/haproxy.image']],
  [/ drivers\//, ['recipe:drivers']],
  [/ helm\/|deploy\/how-to/, ['helm']],
  [/postgresql\/19-/, ['faketime']],
  [/postgresql\/51-/, ['django']],
  [/postgresql\/52-/, ['postgresql-16']],
  [/mysql\/54-/, ['frameworks']],
  [/^mysql.* (33-|mysql\/51-)/, ['mysql-lenient']],
  [/^mysql.* 48-/, [MYSQL]],
  [/^rabbitmq.* 48-/, [RABBITMQ]],
  [/ pooler\/|^postgresql.*\/(77|93)-/, ['test/e2e/pooler/pgbouncer.image']],
  [/valkey\/50-/, ['test/e2e/valkey/celery.image']],
  [/ status\//, ['test/e2e/status/servers.image']],
  [/status\/scale/, ['build']],
  [/ real\/(runtimes|as-built)/, ['test/e2e/real/runtimes.image', 'test/e2e/status/servers.image']],
  [/ real\/(as-built|35-)/, ['web']],
  [/ real\/3\d-(podinfo|alertmanager|registry)/, ['apps/real/$1/$1.image']],
  [/ recipes\/(.*)/, ['recipe:$1']],
  [/ recipes\/directus/, ['recipe:seaweedfs']],
  [/ (status|deploy|updates|real|profiles|recipes)\//, MAIN],
  [/^postgresql-18 .*\//, ['readme', 'postgresql-17']],
];

function runOf(target: string, file: string): Run {
  const name = `${target} ${file.replace('.test.ts', '')}`;
  const needs = NEEDS.flatMap(([pattern, names]) => {
    const match = pattern.exec(name);
    return match ? names.map((need) => need.replace(/\$1/g, match[1])) : [];
  });
  return { name, target, file, sharesApp: !OWN_APPS.includes(file.split('/')[0]), needs: [...new Set([target, ...needs])] };
}

/** All runs of a round, in the order that starts the fewest apps. */
export function plan(): Run[] {
  const files = readdirSync(E2E, { recursive: true, encoding: 'utf8' }).filter((file) => basename(file).endsWith('.test.ts'));
  const key = ({ file, sharesApp }: Run): string => (sharesApp ? sortKey(join(E2E, file)) : file);
  const targetsOf = (file: string): string[] => TARGETS_OF.find(([pattern]) => pattern.test(file))![1];
  return TARGETS.flatMap((target) => files.filter((file) => targetsOf(file).includes(target))
    .map((file) => runOf(target, file))
    .sort((a, b) => (key(a) < key(b) ? -1 : 1)));
}
