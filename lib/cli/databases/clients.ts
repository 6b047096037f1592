const AS_ROOT =
  'MYSQL_PWD=$(cat /dev/shm/system-passwords/superuser) exec "$0" -S /run/mysqld/mysqld.sock -u root "$@"';
/** The client of each engine. Passwords are read in the pod, because the audit log records the arguments of `exec`. */
const CLIENTS = new Map<string, (database?: string) => string[]>([
  ['postgresql', (database = 'postgres') => ['env', `PGDATABASE=${database}`, 'psql']],
  ['mysql', (database = 'mysql') => [...asRoot('mysql'), '--max-allowed-packet=1G', `--database=${database}`]],
  ['valkey', () => ['sh', '/etc/valkey/cli.sh']],
  ['rabbitmq', () => ['rabbitmqctl']],
]);

/** Returns the command of an engine's client, with all privileges. A custom engine has none. */
export function clientOf(engine: string, database?: string): string[] | undefined {
  return CLIENTS.get(engine)?.(database);
}

/** Returns the command of one of MySQL's clients. */
export function asRoot(program: string): string[] {
  return ['sh', '-c', AS_ROOT, program, '--default-character-set=utf8mb4'];
}

/** Returns the client of `shell`, whose script ends at the first error. `mysql` does that by itself. */
export function shellClientOf(engine: string, client: string[]): string[] {
  return engine === 'postgresql' ? [...client, '--set=ON_ERROR_STOP=1']
    : engine === 'mysql' ? withClientCommands(client) : client;
}

/** Returns the command of `mysql` in which `\G` works without a terminal. Newer versions need an option for that. */
function withClientCommands(client: string[]): string[] {
  const [shell, flag, script, ...args] = client;
  return [shell, flag, `mysql --help | grep -q -e ' --commands' && set -- --commands "$@"; ${script}`, ...args];
}
