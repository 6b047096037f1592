// Many mostly idle sessions of PostgreSQL without timeouts, as the pools of apps have them. Counts their errors.
'use strict';
const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Client } = require('pg');
const { serve } = require('./control');

const connectionString = fs.readFileSync(`${process.env.CREDENTIALS}/${process.env.URI_KEY}`, 'utf8');
const [SESSIONS, PER_SECOND] = [process.env.SESSIONS, process.env.PER_SECOND].map(Number);
let [window, last, connected] = [{ longestGapMs: 0, errors: [] }, Date.now(), 0];

async function session() {
  const client = new Client({ connectionString }).on('error', () => {});
  await sleep(Math.random() * 5000);
  await client.connect();
  connected++;
  try {
    for (;;) {
      await sleep(Math.random() * 2000 * SESSIONS / PER_SECOND);
      await client.query({ name: 'visit', text: 'insert into visits values ($1)', values: [1] });
      window.longestGapMs = Math.max(window.longestGapMs, Date.now() - last);
      last = Date.now();
    }
  } finally {
    connected--;
    client.connection.stream.destroy();
  }
}

Array.from({ length: SESSIONS }, async () => {
  for (;;) await session().catch((error) => window.errors.push(error.message));
});

serve({
  mark: () => (window = { longestGapMs: 0, errors: [] }),
  report: () => ({ ...window, connected, silentMs: Date.now() - last }),
});
