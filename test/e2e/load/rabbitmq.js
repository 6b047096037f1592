// Driver for RabbitMQ: publishes to a quorum queue with confirms, and consumes all messages for the verification.
'use strict';
const fs = require('node:fs');
const { randomUUID } = require('node:crypto');
const amqp = require('amqplib');
const { connectToFirst, withTimeout } = require('./retry');

const CREDENTIALS = process.env.CREDENTIALS ?? '/credentials';
const PORT = 5672;
const CONNECT_MS = Number(process.env.CONNECT_MS ?? 4000);
const CONFIRM_MS = Number(process.env.QUERY_MS ?? 3000);
const HEARTBEAT_SECONDS = Number(process.env.HEARTBEAT_SECONDS ?? 5);
const DECLARE_MS = 10_000;
const DRAIN_MS = 150_000;
const QUORUM = { arguments: { 'x-queue-type': 'quorum' } };
/** Both loads write to one queue, so that there is one leader. A load that consumes messages of the other moves them to these queues. */
const LEDGER = 'ledger';
const MOVED = ['ledger-1', 'ledger-2'];
const SLOT = Number(process.env.SLOT ?? 1);
const SLOTS = 100_000_000n;
/** Prefetch count, and the number of messages for each acknowledgement. */
const [AT_ONCE, BATCH] = [1000, 200];

const read = (key) => fs.readFileSync(`${CREDENTIALS}/${key}`, 'utf8').trim();

/** Closes a connection without the protocol's goodbye, for which a lost server wouldn't respond. */
const drop = (client) => client?.connection.connection.stream.destroy(new Error('dropped'));

async function connect(host) {
  const opening = amqp.connect({
    hostname: host, port: PORT, username: read('username'), password: read('password'), heartbeat: HEARTBEAT_SECONDS,
  }, { noDelay: true, timeout: CONNECT_MS }).then((connection) => connection.on('error', () => {})); // without a listener, a lost connection would end the program
  try {
    const connection = await withTimeout(CONNECT_MS, opening, `connection to ${host}`);
    const channel = await withTimeout(CONNECT_MS, connection.createConfirmChannel(), `channel to ${host}`);
    const client = { connection, channel, name: randomUUID(), returned: new Set() };
    channel.on('error', () => {});
    channel.on('return', ({ content }) => client.returned.add(String(content)));
    return client;
  } catch (error) {
    opening.then((connection) => drop({ connection }), () => {});
    throw error;
  }
}

/** Publishes a message, and waits for its confirm from a majority; throws if it is returned as unroutable. */
async function publish({ channel, name, returned }, queue, text, ms = CONFIRM_MS) {
  const confirmed = new Promise((resolve, reject) => {
    channel.publish('', queue, Buffer.from(text), { persistent: true, mandatory: true, appId: name }, (error) => (error ? reject(error) : resolve()));
  });
  await withTimeout(ms, confirmed, 'confirm');
  if (returned.delete(text)) throw Object.assign(new Error(`there is no queue ${queue}`), { returned: true });
}

/** The ids of all consumed messages, which are no longer in the queue. */
const consumed = new Set();
/** Duplicates, and messages after a later one of the same publisher, without redeliveries after a failed read. */
const found = { duplicates: 0, outOfOrder: 0 };
const seen = new Set();
const last = new Map();

function watch(id, { fields: { redelivered }, properties: { appId } }) {
  if (redelivered) return;
  if (seen.has(id)) found.duplicates += 1;
  else if (id < (last.get(appId) ?? 0n)) found.outOfOrder += 1;
  else last.set(appId, id);
  seen.add(id);
}

/** Consumes a queue up to a marker that is published after the exclusive consumer starts. `take` resolves when a message can be acknowledged. */
async function consumeAll(client, queue, handle) {
  const mark = `mark ${randomUUID()}`;
  const channel = await client.connection.createChannel();
  await channel.prefetch(AT_ONCE);
  const whole = new Promise((resolve, reject) => {
    let batch = [];
    let before = Promise.resolve();
    channel.on('error', reject);
    channel.on('close', () => reject(new Error(`${queue}: the channel was closed`)));
    function onMessage(message) {
      if (!message) return reject(new Error(`${queue}: the queue was deleted`));
      const text = String(message.content);
      if (/^\d+$/.test(text)) {
        const taken = handle(BigInt(text), message);
        taken.catch(reject);
        batch.push(taken);
      }
      if (text !== mark && message.fields.deliveryTag % BATCH !== 0) return undefined;
      before = Promise.all([before, ...batch]).then(() => {
        channel.ack(message, true);
        if (text === mark) resolve();
      });
      batch = [];
      return before.catch(reject);
    }
    channel.consume(queue, onMessage, { exclusive: true }).then(() => publish(client, queue, mark, DRAIN_MS)).catch(reject);
  });
  await withTimeout(DRAIN_MS, whole, `all of ${queue}`);
  await channel.close();
}

const slotOf = (id) => Number(id / SLOTS % 10n);

module.exports = {
  connect,
  /** Any member forwards messages to the queue's leader. */
  connectTo: (primary) => connectToFirst(primary.split(','), connect, drop),
  drop,
  create: async ({ channel }) => {
    for (const queue of [LEDGER, ...MOVED]) await withTimeout(DECLARE_MS, channel.assertQueue(queue, QUORUM), queue);
  },
  write: (client, id) => publish(client, LEDGER, String(id)),
  /** A returned message reached no queue. After any other error, the queue may have the message. */
  isRejection: (error) => error.returned === true,

  /** Returns an array with 1 for each id from `first` to `first + count` that was consumed. */
  async readBack(persist, first, count) {
    await persist((client) => consumeAll(client, LEDGER, async (id, message) => {
      // of a load that only measures pauses
      if (slotOf(id) > MOVED.length) return;
      watch(id, message);
      if (slotOf(id) === SLOT) consumed.add(id);
      else await publish(client, MOVED[slotOf(id) - 1], String(id), DRAIN_MS);
    }));
    await persist((client) => consumeAll(client, MOVED[SLOT - 1], async (id) => consumed.add(id)));
    return Uint8Array.from({ length: count }, (_, number) => (consumed.has(first + BigInt(number)) ? 1 : 0));
  },
  found: () => ({ ...found }),
};
