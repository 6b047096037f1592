import { Duration } from 'cdk8s';
import type { ApiObject } from 'cdk8s';
import { Construct } from 'constructs';
import { posix } from 'path';
import { Labels } from '../../core';
import { AUTHORITY_FOLDER, GENERATED_FOLDER, ServerTls } from '../../engines';
import { ContainerOptions, Metadata, PodOptions, PodTemplate, Probe, resolveSecurity } from '../../pod';
import { emitVersionedFiles, programSources, referenceTo, scriptsIn } from '../../pod/config';
import { NetworkPolicy, Peer } from '../../pod/network';
import { StatelessWorkload, disruptionsOf, emitPodService } from '../../workload';
import { PooledServer, pgbouncerIni } from './config';
import { PGBOUNCER_USER, ResolvedPooler } from './resolve-pooler';

/** The database in front of which a pooler runs. */
export interface PooledDatabase extends PooledServer {
  readonly name: string;
  /** The labels of the members. */
  readonly labels: Labels;
  readonly networkPolicy: NetworkPolicy;
  readonly metadata: Metadata;
  readonly pod: PodOptions;
  readonly isHibernated: boolean;
}

const PRODUCT = 'pgbouncer';
const PORT_NAME = 'postgresql';
/** Also in start.sh. */
const [PATH, CREDENTIALS] = ['/etc/pooler', '/etc/pooler-credentials'];
/** Until no node sends new connections to a terminating pod, and short sessions have ended. */
const DRAIN_SECONDS = 10;
/** For the transactions that are open after that. */
const STOP_SECONDS = 30;

/** PgBouncer in front of the primary: a Deployment with its Service. */
export class Pooler extends Construct {
  public readonly workload: StatelessWorkload;
  public readonly service: ApiObject;
  public readonly labels: Labels;

  public constructor(scope: Construct, id: string, private readonly pooler: ResolvedPooler, private readonly database: PooledDatabase) {
    super(scope, id);
    const [{ name, replicas }, { port, metadata: { partOf, labels: extra, podAnnotations } }] = [pooler, database];
    const labels = this.labels = new Labels(this, { instance: database.name, component: 'pooler', product: PRODUCT, partOf, extra });
    const { user, ...groups } = resolveSecurity(this, 'security', undefined, PGBOUNCER_USER);
    this.workload = new StatelessWorkload(this, 'Workload', {
      name, labels, user, podAnnotations,
      replicas: database.isHibernated ? 0 : replicas,
      disruptions: disruptionsOf(scope, replicas, undefined),
      pod: { ...database.pod, ...groups },
      terminationGrace: Duration.seconds(DRAIN_SECONDS + STOP_SECONDS),
      container: this.container(),
    });
    this.mountVolumes(this.workload.pod);
    // a client cancels a query by a new connection, which must reach the same pod
    this.service = emitPodService(this, { name, labels }, [{ name: PORT_NAME, target: PORT_NAME, port }], { sessionAffinity: 'ClientIP' });
    this.workload.networkPolicy.allowTo(Peer.pods(database.labels.selector), [port]);
    database.networkPolicy.allowFrom(Peer.pods(labels.selector), [port]);
  }

  /** Returns the name of the Service that a client's proxy tries if its own pooler doesn't respond. The first call creates it. */
  public serviceWithoutAffinity(): string {
    const identity = { id: 'Service-any', name: `${this.pooler.name}-any`, labels: this.labels };
    if (this.node.tryFindChild(identity.id) === undefined) {
      emitPodService(this, identity, [{ name: PORT_NAME, target: PORT_NAME, port: this.database.port }]);
    }
    return identity.name;
  }

  private container(): ContainerOptions {
    const { pooler: { image, resources, tls, poolMode }, database: { host, port } } = this;
    const env = {
      PGHOST: host,
      PGPORT: String(port),
      // pooler_drain.py finds the heartbeat by it
      PGAPPNAME: `${poolMode} pooler`,
      ...tls && { PGSSLMODE: 'verify-full' },
      PGSSLROOTCERT: `${AUTHORITY_FOLDER}/ca.crt`,
    };
    return {
      name: PRODUCT, image, resources,
      command: ['bash', `${PATH}/start.sh`],
      env: Object.entries(env).map(([name, value]) => ({ name, value })),
      ports: [{ name: PORT_NAME, port }],
      // neither depends on the primary: during a failover, clients wait in the pooler
      readiness: Probe.tcp({ port, period: Duration.seconds(2) }),
      liveness: Probe.exec(['bash', `${PATH}/console.sh`, '--command=show version'], { period: Duration.seconds(20), timeout: Duration.seconds(15) }),
      preStop: { sleepSeconds: DRAIN_SECONDS },
    };
  }

  private mountVolumes(pod: PodTemplate): void {
    const { pooler, pooler: { name, tls, generated }, database } = this;
    const data = { 'pgbouncer.ini': pgbouncerIni(pooler, database) };
    const sources = [
      { configMap: referenceTo(emitVersionedFiles(this, 'ConfigMap', { name, labels: this.labels.all }, { data })) },
      ...programSources(this, PRODUCT, 'pooler', scriptsIn(`${__dirname}/programs`)),
    ];
    pod.addVolume({ name: 'pooler', projected: { sources } }, { volume: 'pooler', path: PATH, readOnly: true });
    const mountSecret = (volume: string, secretName: string, path: string, keys?: string[]): void => {
      const items = keys?.map((key) => ({ key, path: key }));
      pod.addVolume({ name: volume, secret: { secretName, items, defaultMode: 0o440 } }, { volume, path, readOnly: true });
    };
    mountSecret('credentials', name, CREDENTIALS);
    mountSecret('generated-tls', generated.secret.name, GENERATED_FOLDER);
    mountSecret('authority', generated.authority.secret, AUTHORITY_FOLDER, generated.authoritySecret.keys);
    if (tls !== undefined) {
      mountSecret('tls', tls.secret!.name, posix.dirname(ServerTls.KEY));
    }
  }
}
