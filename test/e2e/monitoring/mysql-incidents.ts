import { Size } from 'cdk8s';
import { DatabaseEngine } from '../../../lib';
import { exec, waitFor } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { MYSQL_IMAGE, MYSQL_VERSION } from '../engines/images';
import { asSuperuser } from '../mysql/members';
import { DEADLOCKS, Incidents, MYSQL_COMMANDS, withPassword } from './incidents';

/** One user gets half of them. */
const MAX_CONNECTIONS = 40;
const UNREADABLE = '/data/mysql/unreadable';
/** The length of the history list that the scenario exceeds. */
export const HISTORY = 500;

const asApp = (pod: string, script: string, user = 'blog'): Promise<string> =>
  withPassword(pod, user, `sql() { MYSQL_PWD=$0 mysql --no-defaults -h posts-primary -u ${user} -e "$1" ${user}; }; ${script}`);
const sessions = async (pod: string, statement: string): Promise<string[]> =>
  (await asSuperuser(pod, `select id from performance_schema.processlist where info = '${statement}'`)).flat();

export const MYSQL: Incidents = {
  engine: DatabaseEngine.mysql({ version: MYSQL_VERSION, image: MYSQL_IMAGE, parameters: { max_connections: String(MAX_CONNECTIONS) } }),
  databases: ['blog', 'wiki'],
  size: Size.gibibytes(10),
  alerts: ['ConnectionsNearlyFull', 'UserConnectionsNearlyFull', 'LongTransaction', 'HistoryListLong', 'AutoIncrementNearlyFull', 'Deadlocks',
    'MetricsMissing'].map((name) => `Mysql${name}`),
  collected: 'mysql_exporter_collector_success',
  diagnoses: [/sleep\(3000\)/, /LATEST DETECTED DEADLOCK/, /can't collect the metrics sizes: .*Permission denied/],

  async prepare(primary) {
    await asApp(primary, `sql 'create table visits (id int auto_increment primary key, n int default 0); insert visits (id) values (1), (2)' || exit
      (exec > /dev/null 2>&1; sql 'begin; table visits; do sleep(3000)') &`);
  },

  async cause(primary) {
    await exec(primary, ['mkdir', '-m', '0', UNREADABLE], { container: 'mysql' });
    await asApp(primary, `sql "insert visits (id) values (2000000000); $(yes 'update visits set n = n + 1;' | head -n ${2 * HISTORY})"`);
    const lock = (id: number) => `select n from visits where id = ${id} for update`;
    await asApp(primary, `for i in $(seq ${DEADLOCKS}); do
      sql 'begin; ${lock(1)}; do sleep(1); ${lock(2)}' & sql 'begin; ${lock(2)}; do sleep(1); ${lock(1)}'; wait; done`);
  },

  async exhaustConnections(primary) {
    for (const [user, error] of [['blog', 'max_user_connections'], ['wiki', 'Too many connections']]) {
      await waitFor(`the server to reject ${user}`, 60, async () => (await asApp(primary,
        'for i in $(seq 7); do (exec > /dev/null 2>&1; sql \'do sleep(2000)\') & done; sleep 2; sql \'do 1\' 2>&1 || true', user)).includes(error));
    }
  },

  async resolve(primary) {
    await exec(primary, ['rmdir', UNREADABLE], { container: 'mysql' });
    await waitFor('the connection of administrators', 60, async () =>
      asSuperuser(primary, (await sessions(primary, 'do sleep(2000)')).map((id) => `kill ${id};`).join('')));
    return runDocumented([`POD=${primary} SESSION=${await sessions(primary, 'do sleep(3000)')}`, MYSQL_COMMANDS]);
  },
};
