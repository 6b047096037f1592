// Driver for PostgreSQL, with timeouts for connections and queries.
'use strict';
const fs = require('node:fs');
const { Client } = require('pg');
const sql = require('./sql');
const { connectToFirst, withTimeout } = require('./retry');

const CONNECT_MS = Number(process.env.CONNECT_MS ?? 1000);
const QUERY_MS = Number(process.env.QUERY_MS ?? 3000);
const CREDENTIALS = process.env.CREDENTIALS ?? '/credentials';

function credentials() {
  const read = (key) => fs.readFileSync(`${CREDENTIALS}/${key}`, 'utf8').trim();
  return { user: read('username'), password: read('password'), database: new URL(read('uri')).pathname.slice(1) };
}

/** Closes a connection without the protocol's goodbye, for which a lost server wouldn't respond. */
function drop(client) {
  client?.connection?.stream?.destroy();
}

async function connect(host, options = {}) {
  const client = new Client({
    host, port: 5432, ...credentials(), connectionTimeoutMillis: CONNECT_MS, query_timeout: QUERY_MS, keepAlive: true, ...options,
  });
  client.on('error', () => drop(client)); // without a listener, a lost connection would end the program
  client.on('notice', (notice) => { client.warning = notice; });
  try {
    // the driver's own timeout covers only the TCP connection, which a frozen server accepts
    await withTimeout(CONNECT_MS, client.connect(), `connection to ${host}`);
  } catch (error) {
    drop(client);
    throw error;
  }
  return client;
}

async function isPrimary(client) {
  const { rows } = await client.query('select pg_is_in_recovery() as standby');
  return !rows[0].standby;
}

/** Replaces each "?" by "$1", "$2" and so on. */
const numbered = (text) => text.replace(/\?/g, ((n) => () => `$${++n}`)(0));

/** Runs a statement, prepared if it has a name; returns the rows as arrays. */
async function execute(client, text, values = [], { name, ms } = {}) {
  const { rows } = await client.query({ name, text: numbered(text), values, rowMode: 'array', query_timeout: ms });
  return rows;
}

module.exports = {
  ...sql({
    execute,
    // two programs may create a table at the same time
    exists: (error) => error.code === '23505',
    // "canceling wait for synchronous replication": committed only on the primary
    acknowledged: (client) => { if (client.warning) throw client.warning; },
  }),
  connect,
  /** `primary` is the Service of the primary, or the comma-separated names of all members. */
  connectTo: (primary) => connectToFirst(primary.split(','), connect, drop, isPrimary),
  drop,
  isPrimary,
  /** Whether the row is certainly not committed: the statement failed, not the connection or the server. */
  isRejection: (error) => error.severity === 'ERROR' && !/^(08|57P|40003|58|XX)/.test(error.code ?? '08'),
  /** Commits a row; returns the IP address of the server. */
  stamp: async (client) => (await execute(client, 'insert into watched (at) values (now()) returning host(inet_server_addr())'))[0][0],
  query: async (client, text, parameters) => (await client.query(text, parameters)).rows,
};
