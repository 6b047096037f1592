import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, Health, IngressController, PostgresVersion, ReplicatedDatabase, StatelessWebApp, Tls,
} from '../../lib';

export function springBoot(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) },
  });
  const web = new StatelessWebApp(chart, 'spring-boot', {
    image: 'registry.example.com/spring-boot-starter:1.0.0', port: 8080,
    health: Health.http('/actuator/health/readiness', '/actuator/health/liveness'),
    expose: Expose.ingress({ host: 'app.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  web.connectTo(database, {
    env: { SPRING_DATASOURCE_URL: 'jdbc', SPRING_DATASOURCE_USERNAME: 'username', SPRING_DATASOURCE_PASSWORD: 'password' },
  });
}
