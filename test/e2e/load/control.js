// The control server of a load program. It listens only inside its pod; the suite connects through `kubectl exec`.
'use strict';
const http = require('node:http');

const PORT = Number(process.env.CONTROL_PORT ?? 9000);

/**
 * Serves `actions[name](parameters)` as GET /name?…; the return value, or its promise, is the JSON response.
 */
function serve(actions) {
  http.createServer(async (request, response) => {
    const url = new URL(request.url, 'http://localhost');
    const action = actions[url.pathname.slice(1)];
    try {
      const answer = action ? await action(Object.fromEntries(url.searchParams)) : { error: `no action ${url.pathname}` };
      response.writeHead(action ? 200 : 404).end(JSON.stringify(answer));
    } catch (error) {
      response.writeHead(500).end(JSON.stringify({ error: String(error.stack ?? error) }));
    }
  }).listen(PORT, '127.0.0.1');
}

module.exports = { serve };

/** Calls an action of the program in the same pod. */
function call(action, parameters) {
  return new Promise((resolve, reject) => {
    const query = new URLSearchParams(parameters.map((p) => p.split(/=(.*)/s, 2)));
    http.get(`http://127.0.0.1:${PORT}/${action}?${query}`, (response) => {
      let text = '';
      response.on('data', (chunk) => { text += chunk; });
      response.on('end', () => (response.statusCode === 200 ? resolve(JSON.parse(text)) : reject(new Error(text))));
    }).on('error', reject);
  });
}

// `node control.js` forwards requests from stdin, one JSON object per line, to the program in the same pod
if (require.main === module) {
  require('node:readline').createInterface({ input: process.stdin }).on('line', async (line) => {
    const { id, action, parameters } = JSON.parse(line);
    const result = await call(action, parameters).then((answer) => ({ answer }), (error) => ({ error: error.message }));
    process.stdout.write(`${JSON.stringify({ id, ...result })}\n`);
  }).on('close', () => process.exit());
}
