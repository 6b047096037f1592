// How a repeated load knows what an interrupted one has done. The program in the pod writes a marker with the digest of
// its input before it commits, and the command removes that after it has reported the success. The markers are outside
// of the app's database, so no dump has them, and they are replicated, so they outlast a failover.
import { createHash } from 'crypto';
import { setTimeout as sleep } from 'timers/promises';
import type { Terminal } from '../../terminal';
import type { Server } from '../server';
import { execAfterLine, outputOfClient } from '../transfer';

const POLL_MS = 1000;
const REMOVAL_ATTEMPTS = 3;
/** The data may since have changed in any way, so an older marker doesn't show that the database has the input. */
const TRUSTED_SECONDS = 24 * 3600;
/** With the brackets, the pattern doesn't match the arguments of this search. */
const IS_RUNNING = 'if grep -qs "[l]oad-$0" /proc/[0-9]*/cmdline; then echo running; fi';

/** The statements with which an engine keeps the markers of a database. */
export interface MarkerStatements {
  /** The arguments of its client before one of them. */
  readonly clientArguments: string[];
  /** Prints `DIGEST STATE UNIX-TIME AGE-IN-SECONDS` for each load that has or may have committed. */
  list(database: string): string;
  /** Removes the marker of one input, or all. */
  remove(database: string, digest?: string): string;
}

/** The trace of a load whose success wasn't reported. */
export interface Marker {
  readonly time: string;
  /** Whether the database is known to have all of the input. Otherwise it may have all of it, a part, or nothing. */
  readonly isLoaded: boolean;
}

/** The earlier loads of a server's database. */
export class LoadMarkers {
  /** The argument by which a program in the pod is known as a load of this database. */
  public readonly tag: string;
  private readonly database: string;

  constructor(
    private readonly server: Server, private readonly sql: MarkerStatements, private readonly warn: Terminal['warn'],
  ) {
    this.database = server.database!.name;
    const id = [server.session.namespace, server.name, this.database].join('/');
    this.tag = `load-${createHash('sha256').update(id).digest('hex').slice(0, 16)}`;
  }

  /** Returns when no load runs in the pod. One that has all of its input continues after its command was killed. */
  public async waitForRunningLoads(): Promise<void> {
    const exec = execAfterLine(this.server, ['sh', '-c', IS_RUNNING, this.tag.slice('load-'.length)]);
    for (let polls = 0; await this.server.session.kubectl.run(exec, { input: '\n' }) !== ''; polls++) {
      if (polls === 0) {
        this.warn(`waiting for the end of another load of this database, which still runs in ${this.server.pod}`);
      }
      await sleep(POLL_MS);
    }
  }

  /** Returns the markers by the digests of their inputs. */
  public async list(): Promise<Map<string, Marker>> {
    const lines = (await this.query(this.sql.list(this.database))).split('\n').filter(Boolean);
    return new Map(lines.map((line) => line.split(' ')).map(([digest, state, seconds, age]) => [digest, {
      time: `${new Date(Number(seconds) * 1000).toISOString().slice(0, 19).replace('T', ' ')} UTC`,
      isLoaded: state === 'committed' && Number(age) < TRUSTED_SECONDS,
    }]));
  }

  /** Removes the marker of one input, or all. The load has succeeded, so a failure is only a warning. */
  public async remove(digest?: string): Promise<void> {
    for (let attempt = 1; attempt <= REMOVAL_ATTEMPTS; attempt++) {
      if (await this.query(this.sql.remove(this.database, digest)).then(() => true, () => false)) {
        return;
      }
    }
    this.warn('warning: the server hasn\'t confirmed that it knows of the end of this load, '
      + 'so the next load of the same input may count as its repetition, and change nothing');
  }

  private query(statements: string): Promise<string> {
    return outputOfClient(this.server, [...this.sql.clientArguments, statements]);
  }
}
