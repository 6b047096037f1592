import type { Readable } from 'stream';
import { isDisposable } from '../../cluster';
import { secretCalled } from '../../cluster';
import { untilInterrupted } from '../../system';
import { InputError, Invocation, Terminal } from '../../terminal';
import { runFed } from '../fed-program';
import type { Database, Server } from '../server';
import { outputOfClient, placeOf, requireChoice, sqlOf } from '../transfer';
import { Input, inputFrom } from './input';
import { HARM_LINE, LoadGuard } from './load-guard';
import { LoadMarkers, Marker } from './load-markers';
import { LoadProgram, Loader, UNCHANGED } from './loader';
import { MYSQL_LOADER } from './mysql-loader';
import { POSTGRESQL_LOADER } from './postgresql-loader';
import { withSpool } from './spool';

const LOADERS = { postgresql: POSTGRESQL_LOADER, mysql: MYSQL_LOADER };
const AS_BEFORE = 'The database has what it had before';
/** A script can cause the same warning thousands of times, so this many are remembered and shown only once. */
const MAX_WARNINGS = 1000;
const CANCEL_MS = 1000;

type Call = Pick<Invocation, 'options' | 'warn'>;

/** Loads a dump or a script as the owner of the server's database. Throws unless the server has confirmed all of it. */
export async function load(server: Server, source: Readable, invocation: Call): Promise<void> {
  try {
    await loadFrom(server, source, invocation);
  } finally {
    // a pipe that is still open would keep this process running
    source.destroy();
  }
}

async function loadFrom(server: Server, source: Readable, invocation: Call): Promise<void> {
  const [replace, { warn }] = [invocation.options.replace === true, invocation];
  const [database, loader] = sqlOf<Loader>(server, 'a load', LOADERS);
  requireChoice(server, 'a load');
  const query = (sql: string): Promise<string> => outputOfClient(server, [...loader.queryArguments, sql]);
  const markers = new LoadMarkers(server, loader.markers, warn);
  const [[count, earlier], password, input] = await Promise.all([
    markers.waitForRunningLoads().then(() => Promise.all([query(loader.countTables), markers.list()])),
    passwordOf(server, database), inputFrom(source, server.engine),
  ]);
  const [hasTables, tables] = [count !== '0', count === '1' ? '1 table' : `${count} tables`];
  const isInPlace = hasTables && !replace;
  const target = { place: placeOf(server), hasTables, isDisposable: isDisposable(server.session) };
  const guard = new LoadGuard(invocation, target);
  const loadOnce = async (chunks: Input['chunks'], marker?: Marker): Promise<void> => {
    if (marker?.isLoaded) {
      warn(`an interrupted load has committed this same input to ${target.place} at ${marker.time}, `
        + 'so it doesn\'t run again. The next load of it is a new one');
      return;
    }
    if (isInPlace && input.kind === 'dump') {
      throw new InputError(`${target.place} has ${tables}: `
        + 'add --replace to drop all of its tables, or load into an empty one. '
        + 'To add the tables of an SQL dump to them, run it with shell --file, after a look at its DROP statements');
    }
    if (marker !== undefined) {
      guard.found('repeated-load', marker.time);
    }
    if (!input.hasHeader) {
      guard.found('unproven-input');
    }
    const action = !hasTables ? 'loading into' : replace ? `replacing the ${tables} of` : 'running the script in';
    warn(`${action} ${target.place}, as its owner ${database.owner}`);
    const run = (program: LoadProgram): Promise<void> => runProgram(server, loader, program, guard, warn);
    const settings = { database, password, replace, hasTables, guard, tag: markers.tag, warn, query, run };
    await loader.load({ ...input, chunks }, settings);
  };
  if (isInPlace && earlier.size > 0) {
    // only the end of an input shows whether it is that of a marker. A dump isn't needed after that
    const kept = input.kind === 'dump' ? discarded(input.chunks) : input.chunks;
    await withSpool(kept, (content) => loadOnce(content(), earlier.get(input.digest())));
  } else {
    await loadOnce(input.chunks);
  }
  const warnings = await query(loader.warnings).catch(() => '');
  warnings.split('\n').filter(Boolean).forEach((line) => warn(`warning: ${line}`));
  warn('Loaded.');
  await markers.remove(isInPlace ? input.digest() : undefined);
}

async function* discarded(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    yield chunk.subarray(0, 0);
  }
}

async function runProgram(
  server: Server, loader: Loader, program: LoadProgram, guard: LoadGuard, warn: Terminal['warn'],
): Promise<void> {
  const [advice, shown] = [new Set<string>(), new Set<string>()];
  const harms: string[] = [];
  const onErrorLine = (line: string): void => {
    if (line.includes(HARM_LINE)) {
      // psql writes the level of a message before it
      harms.push(line.slice(line.indexOf(HARM_LINE)));
    } else if (!shown.has(line)) {
      warn(line);
    }
    if (line.startsWith('WARNING') && shown.size < MAX_WARNINGS) {
      shown.add(line);
    }
    loader.advice.filter(([error]) => error.test(line)).forEach(([, solution]) => advice.add(solution));
  };
  const { code, inputError, signal } = await untilInterrupted({ warn }, async (controller) => {
    const { input, command, cancel } = program;
    // the pod may have all of the input already, and a statement may begin after a cancellation
    const timer = setInterval(() => controller.signal.aborted && cancel().catch(() => {}), CANCEL_MS);
    const streams = { input, output: 'ignore' as const, onErrorLine, signal: controller.signal };
    return { ...await runFed(server, command, streams).finally(() => clearInterval(timer)), signal: streams.signal };
  });
  if (code === UNCHANGED) {
    guard.rethrow();
    harms.forEach((line) => guard.reported(line));
  }
  if (code === 0 && signal.aborted && !program.isRehearsal) {
    warn('warning: it was too late to stop the load');
  } else if (code !== 0 || signal.aborted) {
    const cause = (signal.reason ?? inputError)?.message ?? 'the load has failed';
    const state = code === UNCHANGED ? AS_BEFORE : program.afterFailure;
    const solutions = signal.aborted ? [] : [...advice, program.advice];
    throw new InputError([cause, state, ...solutions].filter(Boolean).join('. '));
  }
}

/** It goes to the pod through standard input, because the audit log records the arguments of `exec`. */
async function passwordOf({ session: { cluster, namespace } }: Server, { secretName }: Database): Promise<string> {
  const [secret] = await cluster.find([secretCalled(secretName, namespace)]);
  if (secret?.data?.password === undefined) {
    throw new InputError(`the Secret ${secretName} has no password yet: wait until status shows the database as done`);
  }
  return Buffer.from(secret.data.password, 'base64').toString();
}
