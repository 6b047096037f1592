// @engines postgresql-18
// @needs readme postgresql-17
import { ApiObject } from 'cdk8s';
import { Connection, ForeignWorkload, Health, PatternDefaults, Port, StatelessWebApp, Worker } from '../../../lib';
import { NAMESPACE, OUTSIDE } from '../helpers/cluster';
import { Endpoints, allOpen, expectBlocked, reach, serviceIp } from '../helpers/reachability';
import { LOAD_LABELS, IDLE, LOAD_IMAGE, startPod, stopPod } from '../helpers/load';
import { print, scenario } from '../helpers/scenario';
import { applyShop } from '../helpers/shop';
import { PULL, applyWith, removeExtra, running } from './additional-workloads';

const UNRELATED = 'e2e-unrelated';
const OTHER_NAMESPACE = 'e2e-other-namespace';
const LABELS = { 'app.kubernetes.io/instance': 'foreign' };
const listen = (...ports: number[]): string[] => ['node', '-e',
  `process.on('SIGTERM', () => process.exit()); ${JSON.stringify(ports)}.forEach((port) => require('node:http').createServer((_, response) => response.end()).listen(port))`];

/** A Deployment that isn't created by the library, and complies with Pod Security. */
function foreignObject(scope: ConstructorParameters<typeof ApiObject>[0]): ApiObject {
  return new ApiObject(scope, 'foreign', {
    apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'foreign', labels: LABELS },
    spec: {
      selector: { matchLabels: LABELS },
      template: {
        metadata: { labels: LABELS },
        spec: {
          securityContext: { runAsNonRoot: true, runAsUser: 12_345, seccompProfile: { type: 'RuntimeDefault' } },
          containers: [{
            name: 'main', image: LOAD_IMAGE, imagePullPolicy: 'IfNotPresent', command: listen(3000),
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
          }],
        },
      },
    },
  });
}

describe('network policies for additional ports and for foreign workloads', () => {
  let open: Endpoints;
  let closed: Endpoints;

  beforeAll(async () => {
    await applyWith((shop) => {
      const several = new StatelessWebApp(shop, 'several', {
        image: LOAD_IMAGE, imagePull: PULL, command: listen(8080, 9090, 7946), port: 8080, replicas: 1, health: Health.none('a test of ports'),
        ports: [Port.http('metrics', 9090), Port.tcp('peers', 7946, { internal: true })],
      });
      new Worker(shop, 'probed', { image: LOAD_IMAGE, imagePull: PULL, command: listen(8081), replicas: 1, ports: [Port.http('health', 8081)] });
      const foreign = ForeignWorkload.of(foreignObject(shop));
      foreign.connectTo(shop.orders.database('orders'));
      PatternDefaults.of(shop).acknowledge('blocked-address', 'the foreign pods need only the database');
      const visitor = new Worker(shop, 'visitor', { image: LOAD_IMAGE, imagePull: PULL, command: IDLE, replicas: 1 });
      visitor.connectTo(several);
      visitor.connectTo(several.port('metrics'));
      visitor.connectTo(Connection.http({ host: 'foreign', pods: foreign.pods, podPort: 3000 }));
    });
    const ips = Object.fromEntries(await Promise.all(['several', 'probed', 'foreign', 'visitor'].map(async (name) => [name, (await running(name, 1))[0].status.podIP])));
    await startPod(UNRELATED, IDLE);
    await startPod(OTHER_NAMESPACE, IDLE, { namespace: OUTSIDE, labels: LOAD_LABELS });
    const service = await serviceIp('several');
    open = {
      'the Service:80': `${service}:80`, 'the Service:9090': `${service}:9090`, 'the pod:9090': `${ips.several}:9090`, 'the foreign pod:3000': `${ips.foreign}:3000`,
    };
    closed = { 'among pods:7946': `${ips.several}:7946`, 'the worker:8081': `${ips.probed}:8081` };
  });

  afterAll(async () => {
    await stopPod(UNRELATED);
    await stopPod(OTHER_NAMESPACE, OUTSIDE);
    await removeExtra('several', 'probed', 'foreign', 'visitor');
    await applyShop();
  });

  scenario('allow connected workloads, and block unrelated pods', async () => {
    const visitor = (await running('visitor', 1))[0].metadata.name;
    expect(await reach(visitor, open)).toEqual(allOpen(open));
    expectBlocked(await reach(visitor, closed));
    expectBlocked(await reach(UNRELATED, { ...open, ...closed }));
    expectBlocked(await reach(OTHER_NAMESPACE, { ...open, ...closed }, OUTSIDE));
    print(31, `a connected workload: ${Object.keys(open).length} endpoints reachable; unrelated pods: ${Object.keys({ ...open, ...closed }).length} tried, 0 reachable`);
  });

  scenario('allow a foreign workload to connect to its database, and to nothing else', async () => {
    const foreign = (await running('foreign', 1))[0].metadata.name;
    const allowed: Endpoints = { 'orders-primary': `orders-primary.${NAMESPACE}.svc:5432` };
    expect(await reach(foreign, allowed)).toEqual(allOpen(allowed));
    expectBlocked(await reach(foreign, { 'api:80': `${await serviceIp('api')}:80`, 'several:80': open['the Service:80'] }));
  });
});
