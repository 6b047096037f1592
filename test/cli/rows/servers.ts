import { ChildProcess, spawn, spawnSync } from 'child_process';
import { mkdtempSync, rmSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import type { Dialect, SqlClient } from '../../../lib/cli/databases/past/rows/dialect';
import { MYSQL } from '../../../lib/cli/databases/past/rows/mysql';
import type { RowsHarm } from '../../../lib/cli/databases/past/rows/notes';
import { POSTGRESQL } from '../../../lib/cli/databases/past/rows/postgresql';
import { statementsForCopy } from '../../../lib/cli/databases/past/rows/script';

export type Engine = 'postgresql' | 'mysql';
const PROGRAMS = { postgresql: process.env.POSTGRES_PROGRAMS, mysql: process.env.MYSQL_PROGRAMS };
const DIALECTS = { postgresql: POSTGRESQL, mysql: MYSQL };
const DATABASE = 'shop';

/** A real server on a socket in a temporary folder. */
export class Server implements SqlClient {
  public readonly folder = mkdtempSync(join(tmpdir(), 'rows-'));
  private readonly dialect: Dialect;
  private process?: ChildProcess;

  constructor(public readonly engine: Engine) {
    this.dialect = DIALECTS[engine];
  }

  public async start(): Promise<void> {
    const { engine, folder } = this;
    const data = join(folder, 'data');
    const mysqld = ['mysqld', '--no-defaults', `--datadir=${data}`, '--innodb-flush-log-at-trx-commit=0',
      '--sync-binlog=0'];
    const [[init, ...initArgs], [server, ...args]] = engine === 'postgresql'
      ? [['initdb', '--no-sync', '-U', 'postgres', '-E', 'UTF8', data],
          ['postgres', '-D', data, '-k', folder, '-h', '', '-F', '--timezone=Europe/Berlin']]
      : [[...mysqld, '--initialize-insecure'],
          [...mysqld, `--socket=${folder}/socket`, '--skip-networking', '--mysqlx=off', '--gtid-mode=on',
            '--enforce-gtid-consistency', '--default-time-zone=+01:00', '--log-bin-trust-function-creators']];
    const { status, stderr } = spawnSync(this.program(init), initArgs, { encoding: 'utf8' });
    expect({ status, stderr }).toMatchObject({ status: 0 });
    this.process = spawn(this.program(server), args, { stdio: 'ignore' });
    while (this.run('select 1;', [], '').code !== 0 && this.process.exitCode === null) {
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
    if (engine === 'postgresql') {
      this.run(`create role ${DATABASE} login; create database ${DATABASE} owner ${DATABASE};`, [], '');
    }
  }

  public async stop(): Promise<void> {
    await new Promise((resolve) =>
      this.process!.on('close', resolve).kill(this.engine === 'mysql' ? 'SIGKILL' : 'SIGQUIT'));
    rmSync(this.folder, { recursive: true, force: true });
  }

  public empty(): void {
    const { code, output } = this.engine === 'postgresql'
      ? this.run(`drop schema public cascade; create schema public authorization ${DATABASE};`)
      : this.run(`drop database if exists ${DATABASE}; create database ${DATABASE};`, [], '');
    expect({ code, output }).toMatchObject({ code: 0 });
  }

  /** Returns the command of the client, as `shell` has it. */
  public client(database = DATABASE): [string, string[]] {
    return this.engine === 'postgresql'
      ? [this.program('psql'), ['-X', '-h', this.folder, '-U', 'postgres', database || 'postgres']]
      : [this.program('mysql'), ['--no-defaults', '-S', `${this.folder}/socket`, '-u', 'root',
          '--default-character-set=utf8mb4', `--database=${database || 'mysql'}`]];
  }

  public run(input: string | Buffer, args: string[] = [], database = DATABASE) {
    const [program, own] = this.client(database);
    const { status, stdout, stderr } = spawnSync(program, [...own, ...args],
      { input, encoding: 'utf8', maxBuffer: 2 ** 30 });
    return { code: status, stdout, output: stdout + stderr };
  }

  /** Runs statements as the app, and returns their values. */
  public sql(statements: string): string {
    return this.values(`${this.engine === 'postgresql' ? `set role ${DATABASE};` : ''}${statements}`).trim();
  }

  public values(input: string, ...args: string[]): string {
    const { code, stdout, output } = this.run(input, [...this.dialect.rawOutput, ...args]);
    if (code !== 0) {
      throw new Error(`${output}\n${(input || args.join(' ')).slice(0, 6000)}`);
    }
    return stdout;
  }

  public async query(statements: string): Promise<string> {
    return this.values('', this.dialect.execute, statements).replace(/\n$/, '');
  }

  public async* batches(statements: string): AsyncIterable<string[]> {
    const lines = (await this.query(statements)).split('\n').filter(Boolean);
    for (let i = 0; i < lines.length; i += 2000) {
      yield lines.slice(i, i + 2000);
    }
  }

  public program(name: string): string {
    return join(PROGRAMS[this.engine]!, name);
  }
}

type ScriptOptions = { withoutTriggers?: boolean; hasPrimary?: boolean; allowed?: RowsHarm[] };

/** A database and its copy. */
export class Pair {
  public past!: Server;
  public live!: Server;

  constructor(public readonly engine: Engine) {}

  /** Gives both servers the same tables, and then changes the live ones. */
  public setUp(schema: string, mistake: string): void {
    for (const server of [this.past, this.live]) {
      server.empty();
      server.values(`${this.engine === 'postgresql' ? `set role ${DATABASE};` : ''}${schema}`);
    }
    this.live.sql(mistake);
  }

  public async script(tables: string[], options: ScriptOptions = {}): Promise<string> {
    const { withoutTriggers = false, hasPrimary = true, allowed = [] } = options;
    const request = { database: DATABASE, owner: DATABASE, tables, withoutTriggers, allowed };
    let statements = '';
    for await (const part of await statementsForCopy(DIALECTS[this.engine], request, this.past,
      hasPrimary ? this.live : undefined)) {
      statements += part;
    }
    return this.past.values(statements);
  }

  /** Writes a script and runs it. `lines` has its output without the differences between the clients. */
  public async restore(...args: Parameters<Pair['script']>) {
    return this.apply(await this.script(...args));
  }

  public apply(script: string | Buffer) {
    const { code, output } = this.live.run(script);
    return { code, output, lines: output.split('\n').map((line) => line.trim().split(/\s+\| +|\t/).join(' | ')) };
  }
}

/** Describes a guarantee for each engine whose programs a variable names. Don't run it as root. */
export function describeWithServers(title: string, body: (pair: Pair) => void): void {
  for (const engine of ['postgresql', 'mysql'] as const) {
    (PROGRAMS[engine] ? describe : describe.skip)(`${title} in ${engine}`, () => {
      const pair = new Pair(engine);
      beforeAll(async () => {
        [pair.past, pair.live] = [new Server(engine), new Server(engine)];
        await Promise.all([pair.past.start(), pair.live.start()]);
      });
      afterAll(() => Promise.all([pair.past.stop(), pair.live.stop()]));
      body(pair);
    });
  }
}
