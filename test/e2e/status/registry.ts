import { PYTHON, REGISTRY_PORT } from '../../analysis/status/cases';
import { OUTSIDE, apply, get, kubectl } from '../helpers/cluster';

const REGISTRY = `
import http.server
class Registry(http.server.BaseHTTPRequestHandler):
    def handle(self):
        if self.rfile.peek(1)[:1] == b'\\x16':  # a TLS handshake
            self.wfile.write(b'HTTP/1.0 400 Bad Request\\r\\n\\r\\n')
        else:
            super().handle()
    def do_GET(self):
        self.send_response(401 if '/private/' in self.path else 404)
        self.send_header('WWW-Authenticate', 'Basic realm="registry"')
        self.end_headers()
    do_HEAD = do_GET
http.server.ThreadingHTTPServer(('127.0.0.1', ${REGISTRY_PORT}), Registry).serve_forever()`;

/** Starts a registry without images on the loopback interface of a node, and returns that node. */
export async function startRegistry(): Promise<string> {
  const spec = { hostNetwork: true, terminationGracePeriodSeconds: 1, containers: [{ name: 'registry', image: PYTHON, command: ['python3', '-c', REGISTRY] }] };
  await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'registry' }, spec }), '-n', OUTSIDE);
  await kubectl(['wait', 'pod/registry', '--for=condition=Ready', '--timeout=100s', '-n', OUTSIDE]);
  return (await get('pod/registry', '-n', OUTSIDE)).spec.nodeName;
}
