import { KubeObject, exec } from '../helpers/cluster';

const POSTGRESQL_PORT = 5432;
const SESSIONS = `select distinct ssl from pg_stat_ssl join pg_stat_activity using (pid) join pg_user using (usename)
  where client_addr is not null and backend_type = 'client backend' and not usesuper and datname <> 'postgres'`;
/** Django has a session only during a request. The last query sees the snapshot that ended the loop. */
const FIRST_SESSIONS = `do $$ begin
    for attempt in 1..4000 loop
      exit when exists (${SESSIONS});
      perform pg_stat_clear_snapshot(), pg_sleep(0.005);
    end loop;
  end $$; ${SESSIONS}`;

/** Checks that an application has sessions on a primary of PostgreSQL while it is used, and that all are encrypted. */
export async function expectEncryptedSessions(primary: KubeObject, use: () => Promise<void>): Promise<void> {
  if (!primary.spec.containers[0].ports.some(({ containerPort }: any) => containerPort === POSTGRESQL_PORT)) return;
  let isDone = false;
  const sampled = exec(primary.metadata.name, ['psql', '-qAtc', FIRST_SESSIONS]).finally(() => (isDone = true));
  const used = async (): Promise<void> => {
    while (!isDone) await use();
  };
  const [sessions] = await Promise.all([sampled, used()]);
  expect(sessions).toBe('t\n');
}
