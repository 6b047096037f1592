// The drivers for Node.js. The script `run` describes the steps.
'use strict';
const { existsSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');

const { URI, TUNED } = process.env;
const [driver, state] = process.argv.slice(2);
const ignore = () => {};

async function filled(pool, wait) {
  await Promise.all(Array.from({ length: 10 }, () => pool.query(`select ${wait}(1)`)));
  return { query: () => pool.query('select 1'), wait: () => pool.query(`select ${wait}(3600)`) };
}

const DRIVERS = {
  'node-postgres'() {
    const settings = TUNED && { connectionTimeoutMillis: 2000, query_timeout: 15000 };
    return filled(new (require('pg').Pool)({ connectionString: URI, ...settings }).on('error', ignore), 'pg_sleep');
  },

  'mysql2'() {
    const settings = TUNED && { connectTimeout: 2000 };
    const pool = require('mysql2/promise').createPool({ uri: URI, ssl: { rejectUnauthorized: false }, ...settings });
    if (TUNED) {
      pool.on('connection', ({ stream }) => stream.setTimeout(15000, () => stream.destroy(new Error('timeout'))));
    }
    return filled(pool, 'sleep');
  },

  async 'ioredis'() {
    const Redis = require('ioredis');
    const redis = new Redis(URI, TUNED ? { connectTimeout: 2000, socketTimeout: 15000 } : {}).on('error', ignore);
    await redis.ping();
    // it sends a blocking command again by itself, so only this event shows that it has recovered
    redis.on('ready', () => state === 'waiting' && console.log('ok'));
    redis.on('close', () => console.log('error closed'));
    return { query: () => redis.incr('count'), wait: () => redis.blpop('empty', 3600) };
  },

  async 'amqplib'() {
    const { connect } = require('amqplib');
    let channel;
    async function query() {
      if (!channel) {
        const connection = await (TUNED ? connect(`${URI}?heartbeat=5`, { timeout: 2000 }) : connect(URI));
        channel = await connection.on('error', ignore).createConfirmChannel();
        channel.on('error', ignore).on('close', () => (channel = undefined));
        await channel.assertQueue('drivers');
      }
      channel.sendToQueue('drivers', Buffer.from('message'));
      await channel.waitForConfirms();
    }
    await query();
    return { query, wait: () => new Promise((_, reject) => channel.on('close', () => reject(new Error('closed')))) };
  },
};

async function main() {
  const { query, wait } = await DRIVERS[driver]();
  console.log('ready');
  while (state === 'idle' && !existsSync('/tmp/lost')) await sleep(200);
  for (; ; await sleep(200)) {
    try {
      await query();
      console.log('ok');
      if (state === 'waiting') await wait();
    } catch (error) {
      console.log('error', error.message);
    }
  }
}

main();
