import type { Size } from 'cdk8s';
import type { Engine } from '../../../lib';
import { exec, get } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { engine } from '../helpers/engine';

/** How the scenario causes and resolves the alerts of one engine. `primary` is the name of a pod. */
export interface Incidents {
  readonly engine: Engine;
  readonly databases: string[];
  readonly size: Size;
  /** The alerts that `cause` and `exhaustConnections` make fire. */
  readonly alerts: string[];
  /** The metric that is 1 for each query that succeeds. */
  readonly collected: string;
  /** What the documented commands must print. */
  readonly diagnoses: RegExp[];
  /** Creates a table, and leaves a transaction of the app open. */
  prepare(primary: string): Promise<void>;
  /** Causes the other problems, and breaks the query `sizes`. */
  cause(primary: string): Promise<void>;
  /** Returns when the server rejects apps. */
  exhaustConnections(primary: string): Promise<void>;
  /** Runs the documented commands, undoes the rest, and returns their output. */
  resolve(primary: string): Promise<string>;
}

/** More than the alerts tolerate. */
export const DEADLOCKS = 8;
const [INSPECT, ...OF_ENGINES] = documentedCommands('how-to/runbooks.md', 'Slow or stuck database');
export const [POSTGRESQL_COMMANDS, MYSQL_COMMANDS] = OF_ENGINES.map((block) => `NAME=${engine.cluster}\n${INSPECT}\n${block}`);

/** Runs a shell script in the server's container, with the password of a database's owner as `$0`. */
export async function withPassword(pod: string, database: string, script: string): Promise<string> {
  const { data } = await get(`secret/${engine.cluster}-db-${database}`);
  return exec(pod, ['sh', '-c', script, Buffer.from(data!.password, 'base64').toString()], { container: engine.clients.driver, seconds: 120 });
}
