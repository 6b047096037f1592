// Sends requests for any host to one address, and prints the responses. HTTPS uses HTTP/2 if the content is gRPC.
const { once } = require('events');
const { text } = require('stream/consumers');

const { address, ca, requests } = JSON.parse(process.argv[1]);

async function send({ url, headers = {}, bytes }) {
  const { protocol, host, pathname, search } = new URL(url);
  const tls = { servername: host, ca };
  if (headers['content-type'] === 'application/grpc') {
    const stream = require('http2').connect(`https://${address}`, tls).request({ ':method': 'POST', ':authority': host, ':path': pathname, ...headers }).end();
    const [received] = await once(stream, 'response');
    return { status: received[':status'], headers: received, body: await text(stream) };
  }
  const options = { ...tls, host: address, path: pathname + search, method: bytes ? 'POST' : 'GET', headers: { host, ...headers }, agent: false };
  const [response] = await once(require(protocol.slice(0, -1)).request(options).end(bytes && Buffer.alloc(bytes)), 'response');
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

Promise.all(requests.map(send)).then((answers) => process.stdout.write(JSON.stringify(answers), () => process.exit()));
