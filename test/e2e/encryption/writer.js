// Inserts a marked row five times a second, with node-postgres at its defaults, and logs each result.
'use strict';
const { setTimeout: sleep } = require('node:timers/promises');
const { Pool } = require('/app/node_modules/pg');

const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
const INSERT = 'insert into marks (text) values ($1) returning id';

async function main() {
  for (; ; await sleep(200)) {
    try {
      const { rows: [{ id }] } = await pool.query(INSERT, [process.env.MARK]);
      console.log(Date.now(), 'ok', id);
    } catch (error) {
      console.log(Date.now(), 'error', error.message);
    }
  }
}

process.on('SIGTERM', () => process.exit());
main();
