import { randomBytes } from 'crypto';
import { hostname } from 'os';
import { gunzipSync, gzipSync } from 'zlib';
import { ChartRecord, repositoryOf } from './rules';
import type { KubeObject } from '../../analysis/objects';
import { ClusterReader, secretCalled } from '../cluster';
import { InputError } from '../terminal';
import { Deploy, NumberedDeploy, Result, decodedHistory, encodedHistory, withDeploy } from './history';
import type { ClusterWriter } from './writer';

const NAME = 'cdk8s-patterns-deploy';
const TYPE = 'cdk8s-patterns/deploy.v1';
const HOLDER = 'cdk8s-patterns/locked-by';
const RENEWED = 'cdk8s-patterns/lock-renewed';
/** A lock has expired when a waiting run has seen no renewal for this time. So no clocks are compared. */
export const LOCK_SECONDS = 30;

/** Another run has written a record since it was read. */
export class Conflict extends InputError {}

/** The Secret of each namespace that has the records of its charts, and its history. It is also the lock. */
export class RecordStore {
  public records: ChartRecord[] = [];
  /** The entry of this run, which each write puts into the history. */
  public deploy?: Deploy;
  private readonly identity = `${hostname()}, process ${process.pid}, run ${randomBytes(3).toString('hex')}`;
  private secrets = new Map<string, KubeObject>();
  private queue: Promise<unknown> = Promise.resolve();
  private seen = { renewals: '', at: 0 };

  constructor(
    private readonly cluster: Pick<ClusterReader, 'find' | 'findPermitted'>,
    private readonly writer: Pick<ClusterWriter, 'send'>,
    private namespaces: string[],
    private readonly now = Date.now,
  ) {}

  /** Adds namespaces whose records this run writes. Returns whether any is new. */
  public include(namespaces: string[]): boolean {
    const added = namespaces.filter((namespace) => !this.namespaces.includes(namespace));
    this.namespaces = [...this.namespaces, ...added];
    return added.length > 0;
  }

  /** Returns the records of further namespaces, as far as the user may read them. */
  public async readBeside(namespaces: string[]): Promise<ChartRecord[]> {
    const further = [...new Set(namespaces)].filter((namespace) => !this.namespaces.includes(namespace));
    return (await this.cluster.findPermitted(further.map(secretIn))).objects.flatMap(decoded);
  }

  /** Reads the records. Returns the run that holds a lock, if there is one. */
  public async read(): Promise<string | undefined> {
    const secrets = await this.cluster.find(this.namespaces.map(secretIn));
    this.secrets = new Map(secrets.map((secret) => [secret.metadata.namespace!, secret]));
    this.records = secrets.flatMap(decoded);
    const locked = secrets.filter((secret) => ![undefined, this.identity].includes(holderOf(secret)));
    const renewals = locked.map(({ metadata }) => metadata.resourceVersion).join();
    this.seen = renewals === this.seen.renewals ? this.seen : { renewals, at: this.now() };
    return this.now() - this.seen.at < LOCK_SECONDS * 1000 ? holderOf(locked[0]) : undefined;
  }

  /** Returns the deploys of a namespace that was read, the oldest first. */
  public historyOf(namespace: string): NumberedDeploy[] {
    return decodedHistory(this.secrets.get(namespace)?.data?.history);
  }

  /** Notes the result of this run, for the next write. */
  public conclude(result: Result): void {
    this.deploy &&= { ...this.deploy, result };
  }

  /** Writes the records, and thereby takes or renews the lock. Throws a `Conflict` if another run has it. */
  public save(records = this.records): Promise<void> {
    this.records = records;
    return this.inTurn(this.namespaces, true);
  }

  /** Writes the records, and releases the locks that this run holds. */
  public release(): Promise<void> {
    return this.inTurn(this.namespaces.filter((namespace) => holderOf(this.secrets.get(namespace)) === this.identity), false);
  }

  private inTurn(namespaces: string[], isLocked: boolean): Promise<void> {
    const written = this.queue.then(async () => {
      // with one order, one of two runs gets all locks
      for (const namespace of [...namespaces].sort()) {
        await this.write(namespace, isLocked);
      }
    });
    this.queue = written.catch(() => {});
    return written;
  }

  private async write(namespace: string, isLocked: boolean): Promise<void> {
    const resourceVersion = this.secrets.get(namespace)?.metadata.resourceVersion;
    const annotations: KubeObject['metadata']['annotations'] = isLocked
      ? { [HOLDER]: this.identity, [RENEWED]: new Date(this.now()).toISOString() } : {};
    const charts = encoded(this.records.filter((record) => record.namespace === namespace && record.entries.length > 0));
    const history = this.deploy ? withDeploy(this.historyOf(namespace), this.deploy) : this.historyOf(namespace);
    const data = { charts, history: encodedHistory(history) };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: NAME, namespace, resourceVersion, annotations }, type: TYPE, data };
    try {
      const [written] = await this.writer.send([resourceVersion ? 'replace' : 'create', '--validate=false'], [secret]);
      this.secrets.set(namespace, written);
    } catch (error: any) {
      if (!/\((Conflict|AlreadyExists)\)/.test(error.message)) {
        throw error;
      }
      const [current] = await this.cluster.find([secretIn(namespace)]);
      if (holderOf(current) !== this.identity) {
        throw new Conflict(`another deploy has taken the lock of the namespace ${namespace}: check its result with cdk8s-patterns status`);
      }
      // the response to an earlier write was lost
      this.secrets.set(namespace, current);
      await this.write(namespace, isLocked);
    }
  }
}

const secretIn = (namespace: string): KubeObject => secretCalled(NAME, namespace);

const holderOf = (secret?: KubeObject): string | undefined => secret?.metadata.annotations?.[HOLDER];

function encoded(records: ChartRecord[]): string {
  return gzipSync(JSON.stringify(records)).toString('base64');
}

/** A record in the format of 09f0b19a has the repository only in the locations of the files. */
function upgraded(record: ChartRecord & { account?: string }): ChartRecord {
  const found = record.entries.flatMap(({ files = [] }) => files)
    .flatMap((file) => repositoryOf(file, record.account) ?? []);
  return { repositories: [...new Set(found)], ...record };
}

function decoded({ metadata: { namespace }, data }: KubeObject): ChartRecord[] {
  try {
    const records: ChartRecord[] = JSON.parse(gunzipSync(Buffer.from(data.charts, 'base64')).toString());
    // a copy of a namespace has the record of the original
    return records.filter((record) => record.namespace === namespace).map(upgraded);
  } catch {
    throw new InputError(`the Secret ${namespace}/${NAME} is no record of deploy: delete it, and the next deploy counts as the first`);
  }
}
