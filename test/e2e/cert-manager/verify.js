// Connects with the engine's usual driver and only the binding, and prints the serial number of the certificate. Arguments: the driver, a host.
'use strict';
const { URI, CA_FILE } = process.env;
const uri = new URL(URI);
uri.hostname = process.argv[3] ?? uri.hostname;
const ca = require('node:fs').readFileSync(CA_FILE);

const SOCKETS = {
  postgresql: async () => {
    const client = new (require('pg').Client)(uri.href);
    await client.connect();
    return client.connection.stream;
  },
  mysql: async () => (await require('mysql2/promise').createConnection({ uri: uri.href, ssl: { ca, verifyIdentity: true } })).connection.stream,
  rabbitmq: async () => (await require('amqplib').connect(uri.href, { ca })).connection.stream,
  valkey: () => new Promise((resolve, reject) => {
    const client = new (require('ioredis'))(uri.href, { tls: { ca } }).on('error', reject).on('ready', () => resolve(client.stream));
  }),
};

SOCKETS[process.argv[2]]().then((socket) => process.stdout.write(socket.getPeerCertificate().serialNumber, () => process.exit()));
