import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, FolderBackup, Health, IngressController, MysqlVersion, PatternDefaults,
  PersistentFolder, ReplicatedDatabase, Rollout, StatelessWebApp, Tls, Volume,
} from '../../lib';

export function ghost(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7 }),
    storage: { size: Size.gibibytes(10) },
  });
  const folder = new PersistentFolder(chart, 'content', { size: Size.gibibytes(20) });
  new FolderBackup(chart, 'content-backup', { folder });
  const web = new StatelessWebApp(chart, 'ghost', {
    image: 'docker.io/library/ghost:6.65.0', port: 2368,
    security: { asBuilt: 'the image starts as root' },
    resources: { memory: Size.gibibytes(1) },
    env: { url: 'https://news.example.com', database__client: 'mysql', database__connection__ssl__rejectUnauthorized: 'false' },
    replicas: 1, rollout: Rollout.recreate(),
    volumes: { '/var/lib/ghost/content': Volume.claim(folder) },
    health: Health.single('/ghost/api/admin/site/', { headers: { 'Host': 'news.example.com', 'X-Forwarded-Proto': 'https' } }),
    expose: Expose.ingress({ host: 'news.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  PatternDefaults.of(web).acknowledge('single-pod', 'one node at a time can mount its folder');
  web.connectTo(database, {
    env: {
      database__connection__host: 'host', database__connection__database: 'database',
      database__connection__user: 'username', database__connection__password: 'password',
    },
  });
}
