import { App, Chart, Duration, Size } from 'cdk8s';
import {
  BrokerEngine, KeyValueEngine, KeyValueStore, MessageBroker, RabbitmqVersion, ValkeyPurpose, ValkeyVersion,
} from '../../lib';
import { aChart } from '../given';

/** Prints the entries of the ConfigMaps that the members mount, and the controller's configuration, for local_servers.py. */
const storage = { size: Size.gibibytes(1) };

function render(create: (chart: Chart) => unknown): object {
  const chart = aChart();
  create(chart);
  const objects = App.of(chart).charts.flatMap((one) => one.toJson());
  const volumes = JSON.stringify(objects.find(({ kind }) => kind === 'StatefulSet').spec.template.spec.volumes);
  const maps = objects.filter(({ kind }) => kind === 'ConfigMap');
  const mounted = maps.filter(({ metadata }) => volumes.includes(`"${metadata.name}"`));
  const want = JSON.parse(maps.find(({ data }) => data?.['want.json']).data['want.json']);
  return { files: Object.assign({}, ...mounted.map(({ data }) => data)), want };
}

const valkey = (mebibytes: number): object => render((chart) => new KeyValueStore(chart, 'orders', {
  // a busy machine must cause no failover
  engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA, failoverAfter: Duration.seconds(8) }),
  resources: { memory: Size.mebibytes(mebibytes) },
  members: 3,
  storage,
}));

const rabbitmq = (mebibytes: number): object => render((chart) => new MessageBroker(chart, 'orders', {
  engine: BrokerEngine.rabbitmq({ version: RabbitmqVersion.V4_2 }),
  resources: { memory: Size.mebibytes(mebibytes) },
  members: 3,
  storage,
}));

process.stdout.write(JSON.stringify({
  valkey: { small: valkey(64), large: valkey(256) },
  rabbitmq: { small: rabbitmq(1024), large: rabbitmq(4096) },
}));
