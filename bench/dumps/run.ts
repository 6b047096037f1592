// The rates of `dump` and `load`, beside those of the plain tools through `kubectl exec`, on the cluster of
// KUBECONFIG. Arguments: `postgresql` or `mysql`, and the size of the dump in GiB. It needs GNU time.
import { once } from 'events';
import { createWriteStream } from 'fs';
import { join } from 'path';
import { asRoot } from '../../lib/cli/databases/clients';
import { commandLine } from '../../lib/analysis/objects';
import { NAMESPACE, discardNamespaces } from '../../test/e2e/helpers/cluster';
import { Developer } from '../../test/e2e/tasks/developer';
import setUp from '../../test/e2e/tasks/set-up';
import { POSTGRESQL, database } from '../../test/e2e/tasks/site';
import { mysql } from '../../test/given';
import { print } from '../measure';

const [ENGINE = 'postgresql', GIB = '5'] = process.argv.slice(2);
const BYTES = Number(GIB) * 1024 ** 3;
/** It is 0.9 of the rate. */
const AIM = 1.11;
/** A row has 1 kB, which a server neither compresses nor stores apart. A statement of mysqldump has 1 MB. */
const [NOTE, BATCH] = ['A line of text. '.repeat(62), 1000];
const EXEC = `kubectl exec -i database-0 -c ${ENGINE} --`;
const CLI = '/usr/bin/time --format=%M --output=memory node "$E2E_CLI"';
/** The largest peak of the processes that a load has in the pod, in KiB. */
const PEAK = 'grep -lE "^Name:.(python3|psql|mysql)$" /proc/[0-9]*/status | xargs grep -h VmHWM | tr -dc "0-9\\n"';

const ENGINES = {
  postgresql: {
    head: '--\n-- PostgreSQL database dump\n--\n'
      + 'CREATE TABLE public.t (id int, note text);\nCOPY public.t (id, note) FROM stdin;\n',
    rows: (ids: number[]): string => ids.map((id) => `${id}\t${NOTE}\n`).join(''),
    tail: '\\.\n--\n-- PostgreSQL database dump complete\n--\n',
    load: 'psql -q -1 -f - database',
    dump: 'pg_dump database',
    drop: '-c "drop table t" -c checkpoint',
    settle: '-c "vacuum t" -c checkpoint',
  },
  mysql: {
    head: '-- MySQL dump 10.13\nCREATE TABLE `t` (\n  `id` int,\n  `note` text,\n  PRIMARY KEY (`id`)\n);\n',
    rows: (ids: number[]): string => `INSERT INTO \`t\` VALUES ${ids.map((id) => `(${id},'${NOTE}')`).join()};\n`,
    tail: '-- Dump completed\n',
    load: commandLine(...asRoot('mysql'), 'database'),
    dump: commandLine(...asRoot('mysqldump'), '--single-transaction', '--set-gtid-purged=OFF', 'database'),
    drop: '-e "drop table t"',
    settle: '-e "select count(*) from t"',
  },
};
const engine = ENGINES[ENGINE as keyof typeof ENGINES];
const developer = new Developer(NAMESPACE);

async function writeDump(): Promise<void> {
  const file = createWriteStream(join(developer.project.folder, 'dump'));
  file.write(engine.head);
  for (let first = 0; first * NOTE.length < BYTES; first += BATCH) {
    if (!file.write(engine.rows(Array.from({ length: BATCH }, (_, i) => first + i)))) {
      await once(file, 'drain');
    }
  }
  await once(file.end(engine.tail), 'close');
}

async function seconds(script: string): Promise<number> {
  await developer.succeeds('sync');
  const began = Date.now();
  await developer.succeeds(script);
  return (Date.now() - began) / 1000;
}

async function report(task: string, ours: number, plain: number): Promise<void> {
  const rate = (time: number): string => `${(BYTES / 1024 ** 2 / time).toFixed(0)} MiB/s`;
  const memory = Number(await developer.succeeds('cat memory')) / 1024;
  const details = `${rate(ours)} beside ${rate(plain)}, with ${memory.toFixed(0)} MiB of memory on this machine`;
  print({ what: `The time of a ${task} of ${GIB} GiB with ${ENGINE}`, details, ratio: ours / plain, limit: AIM });
}

async function main(): Promise<void> {
  await setUp();
  await developer.logIn();
  const server = ENGINE === 'mysql' ? mysql() : POSTGRESQL;
  await Promise.all([writeDump(), developer.deploy((chart) => database(chart, server))]);
  const plainLoad = await seconds(`${EXEC} ${engine.load} < dump`);
  await developer.succeeds(`cli shell database -- ${engine.drop}`);
  const sampling = `while sleep 20; do ${EXEC} sh -c '${PEAK}' < /dev/null; done > peaks 2> /dev/null &`;
  await report('load', await seconds(`${sampling} ${CLI} load database dump; kill $!`), plainLoad);
  const peak = await developer.succeeds('sort -n peaks | tail -n 1');
  console.log(peak ? `  and at most ${peak} KiB for a client in the pod`
    : '  too short to sample the memory in the pod');
  // the first read after a load also writes
  await developer.succeeds(`rm dump; cli shell database -- ${engine.settle}`);
  const plainDump = await seconds(`${EXEC} ${engine.dump} < /dev/null > dump; rm dump`);
  await report('dump', await seconds(`${CLI} dump database > dump; rm dump`), plainDump);
}

void main().finally(() => discardNamespaces().then(() => developer.project.remove()));
