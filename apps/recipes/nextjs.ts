import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, Health, IngressController, PostgresVersion, ReplicatedDatabase, StatelessWebApp, Tls,
} from '../../lib';

export function nextjs(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) },
  });
  const web = new StatelessWebApp(chart, 'nextjs', {
    image: 'registry.example.com/nextjs-starter:1.0.0', port: 3000,
    health: Health.single('/'),
    expose: Expose.ingress({ host: 'app.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  web.connectTo(database, { env: { DATABASE_URL: 'uri' } });
}
