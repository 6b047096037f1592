// Driver for Valkey: adds ids to a set like a plain client, without WAIT and without retries.
'use strict';
const fs = require('node:fs');
const { Redis } = require('ioredis');
const { connectToFirst, withTimeout } = require('./retry');

const CREDENTIALS = process.env.CREDENTIALS ?? '/credentials';
const CONNECT_MS = Number(process.env.CONNECT_MS ?? 1000);
const QUERY_MS = Number(process.env.QUERY_MS ?? 3000);
const LEDGER = 'ledger';
const READ_AT_ONCE = 5000;

const read = (key) => fs.readFileSync(`${CREDENTIALS}/${key}`, 'utf8').trim();
const drop = (client) => client?.disconnect();

/** With the variable AUTHORITY, the connection uses TLS, and trusts only that CA. */
async function connect(host, { query_timeout: commandTimeout = QUERY_MS } = {}) {
  const { AUTHORITY: ca } = process.env;
  const client = new Redis({
    host, port: 6379, username: read('username'), password: read('password'), tls: ca && { ca, servername: host },
    commandTimeout, disconnectTimeout: 0, lazyConnect: true, enableOfflineQueue: false, enableReadyCheck: false,
    retryStrategy: null,
  });
  let cause;
  client.on('error', (error) => { cause ??= error; });
  try {
    await withTimeout(CONNECT_MS, client.connect(), `connection to ${host}`);
  } catch (error) {
    drop(client);
    throw cause ?? error;
  }
  return client;
}

const isPrimary = async (client) => (await client.call('ROLE'))[0] === 'master';

/** Transactions and scripts take other paths through the append-only file than single commands. */
const WRITES = [
  (client, id) => client.sadd(LEDGER, id),
  (client, id) =>
    client.eval('server.call("INCR", KEYS[2]); return server.call("SADD", KEYS[1], ARGV[1])', 2, LEDGER, 'writes', id),
  async (client, id) => {
    for (const [error] of await client.multi().incr('writes').sadd(LEDGER, id).exec()) if (error) throw error;
  },
];

module.exports = {
  connect,
  connectTo: (primary) => connectToFirst(primary.split(','), connect, drop, isPrimary),
  drop,
  isPrimary,
  create: (client) => client.ping(),
  write: (client, id) => WRITES[Number(id % BigInt(WRITES.length))](client, String(id)),
  isRejection: (error) => /^(READONLY|NOREPLICAS|LOADING|MISCONF|OOM) /.test(error.message),
  /** Writes a key; returns the address of the server. */
  async stamp(client) {
    const [, info] = await Promise.all([client.incr('watched'), client.call('CLIENT', 'INFO')]);
    return /laddr=(\S+)/.exec(info)[1];
  },
  query: (client, command, parameters) => client.call(...command.split(' '), ...parameters),

  /** Returns an array with 1 for each id from `first` to `first + count` that exists. */
  async readBack(persist, first, count) {
    const there = new Uint8Array(count);
    for (let from = 0; from < count; from += READ_AT_ONCE) {
      const ids = [...Array(Math.min(READ_AT_ONCE, count - from)).keys()].map((i) => String(first + BigInt(from + i)));
      there.set(await persist(async (client) => {
        if (!await isPrimary(client)) throw new Error('the Service selects a replica');
        return client.smismember(LEDGER, ids);
      }), from);
    }
    return there;
  },
};
