import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, Health, IngressController, Migration, PostgresVersion, RandomSecret, ReplicatedDatabase,
  StatelessWebApp, Tls, Variable,
} from '../../lib';

export function django(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18 }),
    storage: { size: Size.gibibytes(10) },
  });
  const keys = new RandomSecret(chart, 'keys', { keys: ['signing'], length: 50 });
  const program = {
    image: 'registry.example.com/django-starter:1.0.0',
    env: { DJANGO_ALLOWED_HOSTS: 'app.example.com' },
    variables: { DJANGO_SECRET_KEY: Variable.secret(keys.secret, 'signing') },
  };
  const web = new StatelessWebApp(chart, 'django', {
    ...program, port: 8000,
    health: Health.single('/admin/login/', { headers: { Host: 'app.example.com' } }),
    expose: Expose.ingress({ host: 'app.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  const migrate = new Migration(chart, 'migrate', {
    ...program, command: ['python', 'manage.py', 'migrate'], before: [web],
  });
  web.connectTo(database, { env: { DATABASE_URL: 'uri' } });
  migrate.connectTo(database, { env: { DATABASE_URL: 'uri' } });
}
