// Sends 500 MiB frame by frame, so that the client needs little memory. Each function returns the reason with which the broker closes the connection.
'use strict';
const { setTimeout: sleep } = require('node:timers/promises');

const CHANNEL = 100;
const BODY = Buffer.alloc(4000);
const FRAMES = 2 ** 17;
/** With a pause of 10 ms after these frames, at most 100 MB/s. */
const BATCH = 256;

function frame(type, payload) {
  const head = Buffer.from([type, 0, CHANNEL, 0, 0, 0, 0]);
  head.writeUInt32BE(payload.length, 3);
  return Buffer.concat([head, payload, Buffer.from([0xce])]);
}

const method = (group, id, ...fields) => frame(1, Buffer.from([0, group, 0, id, ...fields]));
const [OPEN, SELECT] = [method(20, 10, 0), method(90, 10)];

function publish(frames) {
  const header = Buffer.alloc(14);
  header.writeUInt16BE(60);
  header.writeBigUInt64BE(BigInt(frames * BODY.length), 4);
  return Buffer.concat([method(60, 40, 0, 0, 0, 6, ...Buffer.from('ledger'), 0), frame(2, header)]);
}

/** Takes the socket from the client library, which has logged in. */
async function send({ stream, heartbeater }, first, beforeBatch) {
  let reason;
  heartbeater?.clear();
  stream.removeAllListeners('readable').on('data', (data) => { reason ??= /[A-Z_]+ - [ -~]+/.exec(data.toString('latin1'))?.[0]; }).resume();
  stream.write(Buffer.concat([OPEN, ...first]));
  const batch = Buffer.concat([...beforeBatch, ...Array(BATCH).fill(frame(3, BODY))]);
  for (let sent = 0; !reason && !stream.destroyed; await sleep(10)) {
    if (sent < FRAMES && !stream.writableNeedDrain) {
      stream.write(batch);
      sent += BATCH;
    }
  }
  return reason;
}

module.exports = {
  message: (connection) => send(connection, [publish(FRAMES)], []),
  transaction: (connection) => send(connection, [SELECT], [publish(BATCH)]),
};
