// Answers with the pod's name and the request, over HTTP, HTTPS and HTTP/2 without TLS.
const { readFileSync } = require('fs');

function echo({ url, headers, httpVersion, socket }, response) {
  const answer = { pod: process.env.HOSTNAME, url, httpVersion, tls: Boolean(socket.encrypted), tenant: headers['x-tenant'] };
  setTimeout(() => response.end(JSON.stringify(answer)), url === '/slow' ? 10_000 : 0);
}

require('http').createServer(echo).listen(8080);
require('https').createServer({ key: readFileSync('/etc/tls/tls.key'), cert: readFileSync('/etc/tls/tls.crt') }, echo).listen(8443);
require('http2').createServer(echo).listen(9000);
process.on('SIGTERM', () => process.exit());
