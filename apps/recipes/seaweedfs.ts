import { Chart, Size } from 'cdk8s';
import { Connection, Health, Port, RandomSecret, StatefulApp, Variable, Volume } from '../../lib';

export function seaweedfs(chart: Chart): Connection {
  const keys = new RandomSecret(chart, 'seaweedfs-keys', { keys: ['access-key-id', 'secret-access-key'] });
  const store = new StatefulApp(chart, 'seaweedfs', {
    image: 'docker.io/chrislusf/seaweedfs:4.18', members: 1,
    args: ['server', '-s3', '-ip=127.0.0.1', '-s3.ip.bind=0.0.0.0', '-master.telemetry=false'],
    ports: [Port.http('s3', 8333)],
    resources: { memory: Size.gibibytes(1) },
    variables: {
      AWS_ACCESS_KEY_ID: Variable.secret(keys.secret, 'access-key-id'),
      AWS_SECRET_ACCESS_KEY: Variable.secret(keys.secret, 'secret-access-key'),
    },
    volumes: { '/data': Volume.perPod(Size.gibibytes(50)) },
    health: Health.single('/healthz'),
  });
  return store.endpoint.withSecret(keys.secret);
}
