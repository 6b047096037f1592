import { Chart, Duration } from 'cdk8s';
import { ClusterProfile, ClusterProfileProps, Peer, Rollout, StatelessWebApp } from '../../../lib';
import { LOAD_IMAGE, LOAD_LABELS } from '../helpers/load';
import { manifestsFor } from './manifests';

/** Responds itself, or with the status of BACKEND. Each request to it has a new connection, to which the current policies apply. */
const SERVER = `
const { PORT, BACKEND } = process.env;
process.on('SIGTERM', () => process.exit());
http.createServer((request, response) => {
  const end = (status) => response.writeHead(status).end();
  if (!BACKEND || request.url !== '/relay') return end(200);
  http.get(BACKEND, { agent: false }, (answer) => end(answer.resume().statusCode)).on('error', () => end(502));
}).listen(PORT);`;

export interface RelayOptions {
  readonly facts?: ClusterProfileProps;
  /** The port of `api`. */
  readonly port: number;
  readonly previousPort?: number;
  /** Whether the pods of `api` listen on another port, and never become ready. */
  readonly isBroken?: boolean;
}

function server(chart: Chart, name: string, replicas: number, port: number, listensOn = port): StatelessWebApp {
  return new StatelessWebApp(chart, name, {
    image: LOAD_IMAGE, command: ['node', '-e', SERVER], env: { PORT: String(listensOn) }, port, replicas,
    rollout: Rollout.rolling({ minReady: Duration.seconds(3) }),
  });
}

/** `web`, which relays requests for /relay to two pods of `api`. */
export const relay = ({ facts, port, previousPort, isBroken }: RelayOptions): string => manifestsFor(ClusterProfile.of(facts), (chart) => {
  const [web, api] = [server(chart, 'web', 1, 8080), server(chart, 'api', 2, port, isBroken ? port + 1 : port)];
  web.connectTo(api, { env: { BACKEND: 'uri' } });
  web.networkPolicy.allowFrom(Peer.pods(LOAD_LABELS), [8080]);
  if (previousPort) api.networkPolicy.allowPreviousPort(previousPort, port);
});
