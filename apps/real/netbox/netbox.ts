import { join } from 'path';
import { Chart, Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import {
  Account, AppConfig, AppSecret, Connection, DatabaseEngine, EgressByName, Expose, FileSource, Health, IConnectable,
  KeyValueEngine, KeyValueStore, Metrics, Migration, PatternDefaults, Peer, PersistentFolder, PodField, Port,
  PostgresVersion, RandomSecret, ReplicatedDatabase, Rollout, ScheduledJob, StatelessWebApp, StatelessWebAppProps,
  ValkeyPurpose, ValkeyVersion, Variable, Volume, Worker,
} from '../../../lib';

const HOST = 'netbox.example.com';
const PYTHON = ['/opt/netbox/venv/bin/python', '/opt/netbox/netbox/manage.py'];
/** The folder in which the image expects a file for each secret. */
const SECRETS = '/run/secrets';
const MEDIA = '/opt/netbox/netbox/media';
const REPORTS: { [path: string]: Volume } = { '/opt/netbox/netbox/reports': Volume.scratch(Size.mebibytes(64)) };
const DATABASE = { DB_HOST: 'host', DB_PORT: 'port', DB_NAME: 'database', DB_USER: 'username', DB_PASSWORD: 'password' };
/** The cache uses the same store, with database 1. */
const REDIS = { REDIS_HOST: 'host', REDIS_PORT: 'port', REDIS_USERNAME: 'username', REDIS_PASSWORD: 'password' };

export interface NetboxProps {
  /** Uses RDS and S3, with one pod. */
  readonly managed?: boolean;
  readonly namespace?: string;
  /** A file with settings that have no environment variable. */
  readonly settings?: string;
}

/** NetBox: a server, a worker and a nightly job with a database, a queue and a shared volume; or with RDS, S3 and one pod. */
export class Netbox extends Chart {
  public readonly server: StatelessWebApp;

  public constructor(scope: Construct, id: string, props: NetboxProps = {}) {
    super(scope, id, { namespace: props.namespace ?? 'netbox' });
    EgressByName.of(this).useCilium();
    PatternDefaults.of(this).set({ labels: { 'example.com/team': 'network' }, imagePull: { secrets: ['registry'] }, scheduling: { priorityClass: 'tools' } });
    const secrets = new RandomSecret(this, 'secrets', { keys: ['secret_key'], length: 50 }).secret;
    const mail = AppSecret.existing('mail', ['username', 'password']);
    const media = new PersistentFolder(this, 'media', { size: Size.gibibytes(20), shared: !props.managed });
    const database = this.database(props.managed);

    const queue = new KeyValueStore(this, 'queue', {
      engine: KeyValueEngine.valkey({ version: ValkeyVersion.V9_1, purpose: ValkeyPurpose.DATA }),
      storage: { size: Size.gibibytes(2) },
    });

    // shared by the server, the worker and the jobs
    const settings = new AppConfig(this, 'settings', {
      env: {
        ALLOWED_HOSTS: HOST, DB_SSLMODE: props.managed ? 'require' : 'verify-full', SKIP_SUPERUSER: 'true', METRICS_ENABLED: 'true',
      },
      variables: { EMAIL_USERNAME: Variable.secret(mail, 'username'), POD_IP: Variable.podField(PodField.IP) },
      files: {
        // one file, because a mounted folder would hide those of the image
        '/etc/netbox/config/extra.py': FileSource.local(props.settings ?? join(__dirname, 'configuration', 'extra.py')),
        [`${SECRETS}/secret_key`]: FileSource.secret(secrets, 'secret_key'),
        [`${SECRETS}/email_password`]: FileSource.secret(mail, 'password'),
      },
    });
    const program = {
      image: 'docker.io/netboxcommunity/netbox:v4.4.2-3.4.1',
      config: [settings],
      security: { user: 999 },
      // with one pod, only the server mounts the volume
      volumes: props.managed ? REPORTS : { ...REPORTS, [MEDIA]: Volume.claim(media) },
      resources: { cpu: '250m', memory: Size.gibibytes(1) },
      dns: { hostAliases: { 'ldap.corp.example.com': '10.20.0.5' } },
    };

    const server = this.server = new StatelessWebApp(this, 'netbox', {
      ...program,
      args: ['/opt/netbox/launch-netbox.sh'],
      port: 8080,
      ports: [Port.http('metrics', 9090)],
      service: { sessionAffinityTimeout: Duration.minutes(30) },
      health: Health.single('/login/', { headers: { Host: HOST } }),
      init: [{ name: 'folders', command: ['mkdir', '-p', '/opt/netbox/netbox/reports/custom'] }],
      sidecars: [{ name: 'logs', image: 'ghcr.io/acme/shipper:1.4.0', args: ['--to=stdout'] }],
      lifecycle: { preStopCommand: ['sleep', '10'], shutdownTimeout: Duration.seconds(30) },
      account: Account.withRights([{ resource: 'configmaps', verbs: ['get', 'list'] }]),
      metrics: Metrics.prometheus({ port: 'metrics' }),
      ...(props.managed ? this.single(media) : { autoscaling: { maxReplicas: 6, memoryUtilization: 80 }, expose: gateway() }),
    });
    if (!props.managed) {
      PatternDefaults.of(server).acknowledge('session-affinity-ignored',
        'the affinity is for clients of the Service');
    }
    const worker = new Worker(this, 'worker', {
      ...program, command: [...PYTHON, 'rqworker', 'high', 'default', 'low'], lifecycle: { shutdownTimeout: Duration.minutes(5) },
    });
    const housekeeping = new ScheduledJob(this, 'housekeeping', {
      ...program, command: [...PYTHON, 'housekeeping'], schedule: '0 3 * * *', timeZone: 'Europe/Berlin',
    });
    const migrate = new Migration(this, 'migrate', { ...program, command: [...PYTHON, 'migrate', '--no-input'], before: [server, worker] });
    if (props.managed) {
      PatternDefaults.of(migrate).acknowledge('migration-with-downtime',
        'only one pod at a time can mount the media volume');
    }
    const tidy = new Migration(this, 'tidy', { ...program, command: [...PYTHON, 'remove_stale_contenttypes', '--no-input'], after: [server, worker] });

    for (const one of [server, worker, housekeeping, migrate, tidy]) {
      one.connectTo(database, { name: 'database', env: DATABASE });
      one.connectTo(queue, { env: REDIS });
      one.connectTo(Connection.smtp({ name: 'smtp', host: 'mail.example.com', cidrs: ['203.0.113.25/32'] }), { env: { EMAIL_SERVER: 'host', EMAIL_PORT: 'port' } });
    }
    for (const one of [server, worker]) {
      one.connectTo(Connection.external({ host: 'api.github.com', ports: [443] }));
      if (props.managed) {
        one.connectTo(Connection.s3({
          name: 'files', host: 's3.eu-central-1.amazonaws.com', bucket: 'acme-netbox', region: 'eu-central-1',
          secret: AppSecret.existing('bucket', ['id', 'key']), keys: { 'access-key-id': 'id', 'secret-access-key': 'key' },
        }), { env: { AWS_ACCESS_KEY_ID: 'access-key-id', AWS_SECRET_ACCESS_KEY: 'secret-access-key' } });
      }
    }
  }

  private database(managed = false): IConnectable {
    if (managed) {
      return Connection.postgresql({
        host: 'netbox.abc123.eu-central-1.rds.amazonaws.com', cidrs: ['10.20.0.0/16'], database: 'netbox', secret: AppSecret.existing('rds', ['username', 'password']),
      });
    }
    return new ReplicatedDatabase(this, 'database', {
      engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17 }), storage: { size: Size.gibibytes(20) }, databases: [{ name: 'netbox' }],
    }).database('netbox');
  }

  /** One pod with a ReadWriteOnce volume. */
  private single(media: PersistentFolder): Partial<StatelessWebAppProps> {
    return {
      replicas: 1,
      rollout: Rollout.recreate(),
      volumes: { ...REPORTS, [MEDIA]: Volume.claim(media) },
      expose: Expose.loadBalancer({ sourceRanges: ['198.51.100.0/24'] }),
    };
  }
}

function gateway(): Expose {
  return Expose.gateway({ gateway: 'internal', gatewayNamespace: 'gateways', listener: 'https', host: HOST, peer: Peer.pods({ 'app.kubernetes.io/name': 'envoy' }, 'gateways') });
}
