import { Chart, Size } from 'cdk8s';
import {
  DatabaseEngine, Expose, FolderBackup, Health, IngressController, MysqlVersion, PatternDefaults,
  PersistentFolder, RandomSecret, ReplicatedDatabase, Rollout, StatelessWebApp, Tls, Variable, Volume,
} from '../../lib';

export function wordpress(chart: Chart): void {
  const database = new ReplicatedDatabase(chart, 'database', {
    engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7 }),
    storage: { size: Size.gibibytes(10) },
  });
  const names = ['AUTH', 'SECURE_AUTH', 'LOGGED_IN', 'NONCE'].flatMap((name) => [`${name}_KEY`, `${name}_SALT`]);
  const keys = new RandomSecret(chart, 'keys', { keys: names, length: 64 });
  const folder = new PersistentFolder(chart, 'content', { size: Size.gibibytes(20) });
  new FolderBackup(chart, 'content-backup', { folder });
  const web = new StatelessWebApp(chart, 'wordpress', {
    image: 'docker.io/library/wordpress:6.8-apache', port: 80,
    security: { user: 33, group: 33 },
    resources: { memory: Size.mebibytes(512) },
    env: { WORDPRESS_CONFIG_EXTRA: "define('MYSQL_CLIENT_FLAGS', MYSQLI_CLIENT_SSL);" },
    variables: Object.fromEntries(names.map((name) => [`WORDPRESS_${name}`, Variable.secret(keys.secret, name)])),
    replicas: 1, rollout: Rollout.recreate(),
    volumes: {
      '/run': Volume.memory(Size.mebibytes(1)),
      '/var/www/html': Volume.scratch(Size.mebibytes(512)),
      '/var/www/html/wp-content': Volume.claim(folder),
    },
    health: Health.single('/wp-login.php', { headers: { 'Host': 'blog.example.com', 'X-Forwarded-Proto': 'https' } }),
    expose: Expose.ingress({ host: 'blog.example.com', controller: IngressController.traefik(), tls: Tls.certManager('letsencrypt') }),
  });
  PatternDefaults.of(web).acknowledge('single-pod', 'one node at a time can mount its folder');
  web.connectTo(database, {
    env: { WORDPRESS_DB_HOST: 'host', WORDPRESS_DB_NAME: 'database', WORDPRESS_DB_USER: 'username', WORDPRESS_DB_PASSWORD: 'password' },
  });
}
