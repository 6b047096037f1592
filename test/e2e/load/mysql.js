// Driver for MySQL, with timeouts for connections and queries.
'use strict';
const fs = require('node:fs');
const mysql = require('mysql2/promise');
const sql = require('./sql');
const { connectToFirst, withTimeout } = require('./retry');

const CONNECT_MS = Number(process.env.CONNECT_MS ?? 1000);
const QUERY_MS = Number(process.env.QUERY_MS ?? 3000);
const CREDENTIALS = process.env.CREDENTIALS ?? '/credentials';
/** Errors of a read-only server. After any other error, the row may be committed. */
const TAKES_NO_WRITES = ['ER_OPTION_PREVENTS_STATEMENT', 'ER_READ_ONLY_MODE', 'ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION'];

function credentials() {
  const read = (key) => fs.readFileSync(`${CREDENTIALS}/${key}`, 'utf8').trim();
  return { user: read('username'), password: read('password'), database: new URL(read('uri')).pathname.slice(1) };
}

// self-signed certificates can't be verified
const ssl = process.env.AUTHORITY ? { ca: process.env.AUTHORITY, verifyIdentity: true } : { rejectUnauthorized: false };

/** Closes a connection without the protocol's goodbye, for which a lost server wouldn't respond. */
const drop = (client) => client?.destroy();

async function connect(host, { query_timeout: patience = QUERY_MS, ...who } = {}) {
  const connecting = mysql.createConnection({
    host, port: 3306, ...credentials(), ...who, connectTimeout: CONNECT_MS, enableKeepAlive: true, ssl,
  });
  try {
    // the driver's own timeout covers only the TCP connection, which a frozen server accepts
    const client = await withTimeout(CONNECT_MS, connecting, `connection to ${host}`);
    client.on('error', () => drop(client)); // without a listener, a lost connection would end the program
    client.patience = patience;
    return client;
  } catch (error) {
    connecting.then(drop, () => {});
    throw error;
  }
}

/** Runs a statement, prepared if it has values; returns the rows as arrays. MySQL would convert string values to floating-point numbers. */
async function execute(client, text, values = [], { ms = client.patience } = {}) {
  const statement = { sql: text.replace(/\?/g, 'cast(? as signed)'), timeout: ms, rowsAsArray: true };
  const [rows] = await (values.length > 0 ? client.execute(statement, values) : client.query(statement));
  return rows;
}

/** Replicas are read-only. */
const isPrimary = async (client) => (await execute(client, 'select @@global.super_read_only'))[0][0] === 0;

module.exports = {
  ...sql({ execute }),
  async create(client) {
    // Group Replication needs tables with a primary key
    for (const table of ['ledger (id bigint primary key)', 'watched (id bigint auto_increment primary key, at timestamp)']) {
      await execute(client, `create table if not exists ${table}`);
    }
  },
  connect,
  /** `primary` is the Service of the primary, or the comma-separated names of all members. */
  connectTo: (primary) => connectToFirst(primary.split(','), connect, drop, isPrimary),
  drop,
  isPrimary,
  /** Whether the row is certainly not committed, because the server didn't execute the statement. */
  isRejection: (error) => TAKES_NO_WRITES.includes(error.code),
  /** Commits a row; returns the host name of the server. */
  async stamp(client) {
    await execute(client, 'insert into watched (at) values (now())');
    return (await execute(client, 'select @@hostname'))[0][0];
  },
  query: async (client, text, parameters) => (await client.query(text, parameters))[0],
};
