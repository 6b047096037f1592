// Writes numbers at a constant rate and records the result of each write, to detect lost ones.
//   DRIVER      the name of the engine's driver
//   PRIMARY     the Service for writes, or the names of all members, separated by commas
//   SLOT        a digit that is different for each concurrent load
//   PER_SECOND  writes per second
//   WORKERS     the number of connections; by default, enough for the rate
//   BACKOFF_MS  the pause after an error
'use strict';
const { serve } = require('./control');
const { retrying } = require('./retry');
const { LoadRecord } = require('./load-record');

const { DRIVER, PRIMARY } = process.env;
const driver = require(`./${DRIVER}`);
const PER_SECOND = Number(process.env.PER_SECOND ?? 300);
/** Writes per second of one worker: a commit takes about 10 ms on a busy cluster. */
const PER_WORKER = 60;
const WORKERS = Number(process.env.WORKERS ?? Math.max(4, Math.ceil(PER_SECOND / PER_WORKER)));
const PAUSE_MS = (1000 * WORKERS) / PER_SECOND;
const BACKOFF_MS = Number(process.env.BACKOFF_MS ?? 50);

// an id consists of the start time in seconds, the slot and an eight-digit counter, and fits into a bigint
const FIRST_ID = BigInt(Math.floor(Date.now() / 1000)) * 1_000_000_000n + BigInt(process.env.SLOT ?? 0) * 100_000_000n;

const record = new LoadRecord({ load: process.env.HOSTNAME, primary: PRIMARY, first: String(FIRST_ID), perSecond: PER_SECOND });
const { history } = record;
const persist = retrying(driver, PRIMARY);

const sleep = (ms) => new Promise((done) => setTimeout(done, ms));

async function write(client, number) {
  history.sent(number);
  try {
    await driver.write(client, FIRST_ID + BigInt(number));
  } catch (error) {
    if (driver.isRejection(error)) history.rejected(number);
    throw error;
  }
  record.acknowledged(number);
}

let search;

/** One worker at a time searches the members for the primary: on a busy machine, the searches of all would make each other time out. */
async function connect() {
  if (search || !PRIMARY.includes(',')) {
    await search;
    return driver.connectTo(PRIMARY);
  }
  search = driver.connectTo(PRIMARY).finally(() => { search = undefined; });
  return search;
}

async function writeContinuously(worker) {
  let client;
  let due = Date.now() + (PAUSE_MS * worker) / WORKERS;
  for (;;) {
    const number = history.next();
    try {
      client ??= await connect();
      await write(client, number);
      due = Math.max(due + PAUSE_MS, Date.now()); // the rate doesn't increase after an outage
      await sleep(due - Date.now());
    } catch (error) {
      record.failed(error);
      driver.drop(client);
      client = undefined;
      await sleep(BACKOFF_MS);
    }
  }
}

serve({
  mark: ({ label, steady }) => {
    record.mark(label, steady === 'true');
    return {};
  },
  report: () => record.report(),
  verify: async () => {
    const [before, count] = [history.snapshot(), history.count];
    history.read(before, await driver.readBack(persist, FIRST_ID, count), driver.found?.());
    return {};
  },
  history: () => ({ text: record.text() }),
});

retrying(driver, PRIMARY, (error) => record.failed(error))(driver.create).then(() => {
  for (let worker = 0; worker < WORKERS; worker++) void writeContinuously(worker);
});
