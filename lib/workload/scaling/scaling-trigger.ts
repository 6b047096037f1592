import type { Construct } from 'constructs';
import { AppSecret, PlainText, useSecret } from '../../pod/config';
import { Check, StructName, copyOf, quote } from '../../core';
import { Connection, IConnectable, ResolvedTarget } from '../../pod/network';
import { checkSchedule, checkTimeZone } from '../cron-schedule';
import { cronFieldsOf, intervalOf } from '../cron-syntax';
import type { KedaTrigger, Parameter } from './keda';
import { RedisListProps, redisAccess } from './redis-list';

/** Options of all triggers. */
export interface TriggerOptions {
  /**
   * Additional settings of the scaler, by KEDA's names: `{ sasl: 'scram_sha512', tls: 'enable' }`. Not for secrets.
   *
   * @default - none
   */
  readonly metadata?: { [name: string]: string };

  /**
   * The credentials of the scaler. A TriggerAuthentication passes them on.
   *
   * @default - no credentials
   */
  readonly secret?: AppSecret;

  /**
   * The key of `secret` for each parameter of the scaler: `{ ca: 'ca.crt' }`.
   *
   * @default - each declared key is the parameter of the same name
   */
  readonly secretKeys?: { [parameter: string]: string };

  /**
   * The name of an existing TriggerAuthentication (`authenticationRef`), such as one for a cloud identity.
   *
   * @default - see `secret`
   */
  readonly authentication?: string;

  /**
   * The construct that KEDA polls. Its NetworkPolicy allows KEDA to connect.
   *
   * @default - no NetworkPolicy is opened
   */
  readonly target?: IConnectable;
}

/** Props of `ScalingTrigger.kafka()`. */
export interface KafkaTriggerProps extends TriggerOptions {
  /** The brokers as `host:port`. KEDA runs in another namespace, so Services need their full names. */
  readonly bootstrapServers: string[];

  /** The consumer group of the pods. */
  readonly consumerGroup: string;

  /**
   * The topic.
   *
   * @default - all topics of the consumer group
   */
  readonly topic?: string;

  /** The target consumer lag for each pod, in messages. */
  readonly lagThreshold: number;
}

/** Props of `ScalingTrigger.redisList()`. */
export interface RedisTriggerProps extends TriggerOptions {
  /** The server as `host:port`. KEDA runs in another namespace, so a Service needs its full name. */
  readonly address: string;

  /** The key of the list: `celery`, `queue:default`. */
  readonly listName: string;

  /** The target number of waiting items for each pod. */
  readonly listLength: number;
}

/** Props of `ScalingTrigger.prometheus()`. */
export interface PrometheusTriggerProps extends TriggerOptions {
  /** The URL of Prometheus. */
  readonly serverAddress: string;

  /** A PromQL query with a single result. */
  readonly query: string;

  /** The target value for each pod. */
  readonly threshold: number;
}

/** Props of `ScalingTrigger.cron()`. */
export interface CronTriggerProps {
  /** The cron schedule of the start of the period: `0 8 * * 1-5`. */
  readonly start: string;

  /** The cron schedule of its end. */
  readonly end: string;

  /**
   * The IANA time zone of both schedules.
   *
   * @default 'Etc/UTC'
   */
  readonly timeZone?: string;

  /** The minimum number of pods during the period. */
  readonly desiredReplicas: number;
}

/** A trigger that has been checked. */
export interface ResolvedTrigger extends KedaTrigger {
  readonly parameters: Parameter[];
  readonly target?: ResolvedTarget;
}

/** Checks the props of one scaler, and returns them by KEDA's names. */
type Settings<P> = (check: Check, prop: string, props: P) => KedaTrigger['metadata'];

const WAY_OUT = 'would be readable in the YAML: use secret';

/** A trigger of a KEDA ScaledObject. @see https://keda.sh/docs/latest/scalers/ */
export class ScalingTrigger {
  /** Any scaler, such as `aws-sqs-queue` or `nats-jetstream`, with its settings in `metadata`. */
  public static of(scaler: string, options: TriggerOptions): ScalingTrigger {
    return new ScalingTrigger(scaler, copyOf(options), 'TriggerOptions', () => ({}));
  }

  /** The lag of a Kafka consumer group. KEDA runs no more pods than there are partitions. */
  public static kafka(props: KafkaTriggerProps): ScalingTrigger {
    return new ScalingTrigger('kafka', copyOf(props), 'KafkaTriggerProps', kafka);
  }

  /** The length of a list in Redis or Valkey, such as a queue of Celery or Sidekiq. */
  public static redisList(props: RedisTriggerProps): ScalingTrigger {
    return new ScalingTrigger('redis', copyOf(props), 'RedisTriggerProps', redis);
  }

  /**
   * Like `redisList`, with the address, the database, the credentials and the TLS settings of a `KeyValueStore`, one of its accounts, or
   * `Connection.redis()`. The NetworkPolicy of the store allows KEDA to connect.
   */
  public static redisListIn(store: IConnectable, props: RedisListProps): ScalingTrigger {
    return new ScalingTrigger('redis', copyOf(props), 'RedisListProps', redis, { store });
  }

  /** The result of a Prometheus query. */
  public static prometheus(props: PrometheusTriggerProps): ScalingTrigger {
    return new ScalingTrigger('prometheus', copyOf(props), 'PrometheusTriggerProps', prometheus);
  }

  /** A recurring period, such as business hours. */
  public static cron(props: CronTriggerProps): ScalingTrigger {
    return new ScalingTrigger('cron', copyOf(props), 'CronTriggerProps', cron);
  }

  private constructor(
    private readonly scaler: string, private readonly props: object, private readonly struct: StructName, private readonly settings: Settings<any>,
    private readonly source?: { readonly store: IConnectable },
  ) {}

  /**
   * @internal
   */
  public _resolve(scope: Construct, prop: string): ResolvedTrigger {
    const check = new Check(scope);
    check.dnsLabel(`${prop}: the scaler`, this.scaler);
    const options: TriggerOptions = check.props(prop, this.props, this.struct);
    if (this.source !== undefined) {
      const { address, metadata, ...access } = redisAccess(scope, prop, this.source.store, (options as RedisListProps).listName);
      return { type: this.scaler, metadata: { ...this.settings(check, prop, { ...options, address }), ...metadata }, ...access };
    }
    const { metadata: more = {}, authentication, target } = options;
    const own = this.settings(check, prop, options);
    const plain = new PlainText(check, {}, WAY_OUT);
    plain.variables(`${prop}.metadata`, more);
    plain.text(prop, 'serverAddress', own.serverAddress ?? '');
    const twice = Object.keys(own).find((name) => name in more);
    check.that(twice === undefined, `${prop}.metadata has ${twice}, which a prop sets: leave it out`);
    if (authentication !== undefined) {
      check.objectName(`${prop}.authentication`, authentication);
      check.that(options.secret === undefined, `${prop} has secret and authentication: leave one of them out`);
    }
    return {
      type: this.scaler,
      metadata: { ...more, ...own },
      authenticationRef: authentication === undefined ? undefined : { name: authentication },
      parameters: parametersOf(scope, prop, options),
      target: target === undefined ? undefined : Connection._of(check, `${prop}.target`, target)._resolve(check, scope),
    };
  }
}

function parametersOf(scope: Construct, prop: string, { secret, secretKeys }: TriggerOptions): Parameter[] {
  const check = new Check(scope);
  if (secret === undefined) {
    check.that(secretKeys === undefined, `${prop} has secretKeys, but no secret: name the Secret`);
    return [];
  }
  useSecret(scope, `${prop}.secret`, secret);
  const keys = secretKeys ?? Object.fromEntries(secret.keys.map((key) => [key, key]));
  check.map(`${prop}.secretKeys`, keys);
  check.that(Object.keys(keys).length > 0, `${prop}.secretKeys is empty: name a key, or leave it out`);
  return Object.keys(keys).sort().map((parameter) => {
    secret._checkKey(check, `${prop}.secretKeys`, keys[parameter]);
    check.that(/^\w+$/.test(parameter), `${prop}: ${quote(parameter)} isn't the name of a parameter: map parameters to keys with secretKeys`);
    return { parameter, name: secret.name, key: keys[parameter] };
  });
}

const kafka: Settings<KafkaTriggerProps> = (check, prop, { bootstrapServers, consumerGroup, topic, lagThreshold }) => {
  check.list(`${prop}.bootstrapServers`, bootstrapServers, (item, address) => checkAddress(check, item, address));
  check.integer(`${prop}.lagThreshold`, lagThreshold, 1);
  const names = { bootstrapServers: bootstrapServers.join(), consumerGroup, ...topic !== undefined && { topic } };
  return { ...notEmpty(check, prop, names), lagThreshold: String(lagThreshold) };
};

const redis: Settings<RedisTriggerProps> = (check, prop, { address, listName, listLength }) => {
  checkAddress(check, `${prop}.address`, address);
  check.integer(`${prop}.listLength`, listLength, 1);
  return { address, ...notEmpty(check, prop, { listName }), listLength: String(listLength) };
};

const prometheus: Settings<PrometheusTriggerProps> = (check, prop, { serverAddress, query, threshold }) => {
  const strings = notEmpty(check, prop, { serverAddress, query });
  check.that(/^https?:\/\/\S+$/.test(serverAddress), `${prop}.serverAddress must be a URL such as 'http://prometheus.monitoring.svc:9090', got ${quote(serverAddress)}`);
  check.that(Number.isFinite(threshold) && threshold > 0, `${prop}.threshold must be a number above 0, got ${quote(threshold)}`);
  return { ...strings, threshold: String(threshold) };
};

const cron: Settings<CronTriggerProps> = (check, prop, { start, end, timeZone = 'Etc/UTC', desiredReplicas }) => {
  const [from, to] = check.each(Object.entries({ start, end }), ([field, schedule]) => {
    checkSchedule(check, `${prop}.${field}`, schedule);
    check.that(intervalOf(schedule) === undefined,
      `${prop}.${field} must be a time, not an interval, got ${quote(schedule)}: use one such as '0 8 * * 1-5'`);
    // KEDA names its metric after the schedules
    return cronFieldsOf(schedule).join(' ');
  });
  check.that(from !== to, `${prop}.end must differ from start, got ${quote(end)}: name the end of the period`);
  checkTimeZone(check, `${prop}.timeZone`, timeZone);
  check.integer(`${prop}.desiredReplicas`, desiredReplicas, 1);
  return { start: from, end: to, timezone: timeZone, desiredReplicas: String(desiredReplicas) };
};

function checkAddress(check: Check, prop: string, address: string): void {
  check.that(typeof address === 'string' && /^([\w-]+(\.[\w-]+)+\.?|\[[\da-f:]+\]):\d{1,5}$/i.test(address),
    `${prop} must be a host and a port that KEDA can resolve from its namespace, got ${quote(address)}: use one such as 'queue.shop.svc:9092'`);
}

function notEmpty(check: Check, prop: string, values: { [field: string]: string }): { [field: string]: string } {
  for (const [field, value] of Object.entries(values)) {
    check.string(`${prop}.${field}`, value);
    check.that(value.trim() !== '', `${prop}.${field} is empty: give it a value`);
  }
  return values;
}
