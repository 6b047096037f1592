import { Duration, Size } from 'cdk8s';
import * as library from '../../lib';
import { KEYS as S3_KEYS, aStore } from '../backup/given';
import { postgresql, valkey } from '../given';
import type { Assembly, Declaration, Type, Value } from './assembly';
import { hostileValues } from './values';

/** A test case: one hostile value instead of a valid one. */
export interface TestCase {
  /** The path of the prop or argument. */
  readonly path: string;
  readonly hostile: unknown;
  /** Creates the whole argument with the hostile value in it. */
  readonly make: () => unknown;
}

interface Factory {
  readonly of: Declaration;
  readonly name: string;
  readonly parameters: Value[];
}

/** A prop, an argument or an element, at any depth. */
interface Place {
  readonly value: Value;
  readonly path: string;
  /** The types around it. */
  readonly visited: string[];
  /** Whether one of these types is already covered at another place. */
  readonly covered: boolean;
  /** Creates the whole argument with a value at this place. */
  readonly wrap: (inner: unknown) => unknown;
}

/** A trigger uses only the address and login of its target. The props of connections are tested with `connectTo`. */
const ONLY_REFERENCED = /ScalingTrigger\.\w+\(\w+\)\.target$/;

/** Valid values for required props and arguments, by name. Others get a value for their type. */
const VALID: { [name: string]: unknown } = {
  image: 'ghcr.io/acme/api:1.4.2', port: 8080, user: 999, programs: '/usr/bin', host: 'shop.example.com', secretName: 'mine', name: 'mine',
  entity: 'host', previous: 3000, current: 8080, clusterIssuer: 'letsencrypt', ingressClass: 'nginx',
  path: '/ready', command: ['check'], labels: { app: 'a' }, cidrs: ['203.0.113.0/24'], ports: [8443], version: '17.12', instance: 'api', component: 'web', maxReplicas: 5, inNamespace: 'shop',
  roleArn: 'arn:aws:iam::123456789012:role/api', serviceAccount: 'api-shop@my-project.iam.gserviceaccount.com', clientId: '6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b',
  ordinal: 0, bucket: 'uploads', keys: ['a'], schedule: '30 2 * * *', resource: 'pods', verbs: ['get'], template: '{a}', parts: { a: library.Variable.podField(library.PodField.IP) },
};

/** Valid keys of maps, by the last part of their path. */
const KEYS: { [end: string]: string } = { files: '/srv/a', volumes: '/srv/b', registryMirrors: 'ghcr.io', sources: 'orders' };

/** Valid values of props whose names are ambiguous. */
const VALID_BY_STRUCT: { [prop: string]: unknown } = {
  'EventScaling.triggers': [library.ScalingTrigger.of('cpu', {})], 'ExternalMetric.averageValue': '30',
  'KafkaTriggerProps.bootstrapServers': ['kafka.shop.svc:9092'], 'RedisTriggerProps.address': 'cache.shop.svc:6379',
  'PrometheusTriggerProps.serverAddress': 'http://prometheus:9090', 'CronTriggerProps.start': '0 8 * * *', 'CronTriggerProps.end': '0 18 * * *',
  'EndpointSpec.ports': ['memo'], 'MemberFolder.files': { 'memo.conf': 'level = info' }, 'MemberFolder.readAnew': ['memo.conf'],
  'ControllerSpec.programs': { 'engine.py': '' }, 'MemberPort.name': 'memo', 'Exemption.reason': 'intended',
  'ExternalSecretProps.keys': { a: { key: 'prod/mail' } }, 'SealedSecretProps.encryptedData': { a: sealed() },
  'AdoptedPods.podLabels': { app: 'a' }, 'AdoptedWebApp.podLabels': { app: 'a' }, 'AdoptedStatefulSet.podLabels': { app: 'a' },
  'TlsCertificateProps.dnsNames': ['shop.example.com'],
  'AdoptedService.portName': 'web', 'LoadBalancerExposure.sourceRanges': ['203.0.113.0/24'],
  'ReplicatedDatabaseProps.engine': postgresql(), 'KeyValueStoreProps.engine': valkey({ purpose: library.ValkeyPurpose.CACHE }),
  'MemberStorage.size': Size.gibibytes(50), 'DatabaseUser.name': 'reader',
  'DataImport.sources': {
    orders: library.Connection.postgresql({ host: '203.0.113.7', secret: library.AppSecret.existing('old', ['username', 'password']) }),
  },
  'SnapshotBackup.store': library.BackupStore.snapshots(),
  'MemberMetrics.port': 'memo', 'RabbitmqAccess.account': 'api', 'RabbitmqPolicy.definition': { 'message-ttl': 60_000 },
  'PostgresLogicalSlot.database': 'orders', 'CloudNativePgDatabaseProps.engine': postgresql(),
  'S3StoreProps.region': 'eu-central-1', 'AzureStoreProps.storageAccount': 'acme', 'AzureStoreProps.container': 'backups',
  'ClusterBackup.store': aStore(), 'RestoreSource.store': aStore(), 'RestoreSource.path': 'shop/old', 'BackupSpec.storeTypes': [library.BackupStoreType.S3],
};

/** Optional props without which a struct isn't valid, because it needs one of several. */
const NEEDED: { [struct: string]: object } = {
  IngressExposure: { controller: library.IngressController.traefik() },
  GatewayExposure: { controller: library.GatewayController.istio() },
  RouteOptions: { controller: library.GatewayController.istio(), listener: 'tcp' },
  S3StoreProps: { credentials: S3_KEYS },
  GcsStoreProps: { credentials: library.AppSecret.existing('gcs-key', ['key.json']) },
  AzureStoreProps: { credentials: library.AppSecret.existing('azure-key', ['account-key']) },
};

/** The output format of `kubeseal`: the length of the session key, the key, and the value. */
function sealed(): string {
  return Buffer.concat([Buffer.from([2, 0]), Buffer.alloc(512, 1), Buffer.alloc(32, 2)]).toString('base64');
}

/** Creates test cases for all props and arguments of the public API, recursively. */
export class TestCases {
  /** Types that are already covered. */
  private readonly known = new Set<string>();
  private readonly factoriesByType = new Map<string, Factory[]>();

  /** `hostile` returns the invalid values for a type, which can be based on a valid one. */
  public constructor(private readonly api: Assembly, private readonly hostile: (type: Type, valid: () => any) => unknown[] = hostileValues) {}

  /** The test cases for one value: all, or those that `isWanted` selects by their index. A prop can have millions. */
  public on(value: Value, path: string, isWanted: (index: number, covered: boolean) => boolean = () => true): TestCase[] {
    let index = 0;
    return [...this.places({ value, path, visited: [], covered: false, wrap: (inner) => inner })].flatMap((place) =>
      this.hostile(place.value.type, () => this.valid(place.value))
        .filter(() => isWanted(index++, place.covered))
        .map((hostile) => ({ path: place.path, hostile, make: () => place.wrap(hostile) })));
  }

  /** A valid value. */
  public valid({ name, type }: Value): any {
    const declaration = type.fqn === undefined ? undefined : this.api[type.fqn];
    if (type.fqn?.startsWith('cdk8s.')) {
      return type.fqn === 'cdk8s.Size' ? Size.gibibytes(1) : Duration.seconds(60);
    }
    if (declaration?.datatype) {
      return this.validStruct(declaration);
    }
    if (declaration?.kind === 'enum') {
      return Object.values(this.exported(declaration))[0];
    }
    const constant = declaration?.properties?.filter((property) => property.static && property.type.fqn === type.fqn).at(-1);
    if (constant !== undefined) {
      return this.exported(declaration!)[constant.name];
    }
    if (declaration !== undefined) {
      const factory = this.factories(declaration)[0];
      const needed = factory?.parameters.filter(({ optional }) => !optional) ?? [];
      return factory === undefined ? undefined : this.exported(factory.of)[factory.name](...needed.map((one) => this.valid(one)));
    }
    return VALID[name] ?? (type.collection === undefined ? { string: 'a', number: 1, boolean: true }[type.primitive ?? 'string'] : type.collection.kind === 'array' ? [] : {});
  }

  /** All props of a struct, inherited ones included. */
  public props(declaration: Declaration): Value[] {
    return [...(declaration.interfaces ?? []).flatMap((base) => this.api[base] ? this.props(this.api[base]) : []), ...(declaration.properties ?? [])];
  }

  /** A place, and all places in its value. */
  private* places(place: Place): Generator<Place> {
    yield place;
    for (const inner of ONLY_REFERENCED.test(place.path) ? [] : this.nested(place)) {
      yield* this.places(inner);
    }
  }

  private nested(place: Place): Place[] {
    const { value: { type }, path, wrap } = place;
    if (type.collection !== undefined) {
      const { kind, elementtype } = type.collection;
      const around = (inner: unknown) => kind === 'array' ? [inner] : { [KEYS[path.replace(/.*\./, '')] ?? 'a']: inner };
      return [{ ...place, value: { name: 'element', type: elementtype }, path: `${path}[]`, wrap: (inner) => wrap(around(inner)) }];
    }
    const declaration = type.fqn === undefined ? undefined : this.api[type.fqn];
    if (declaration === undefined || place.visited.includes(declaration.fqn)) {
      return [];
    }
    const [visited, covered] = [[...place.visited, declaration.fqn], place.covered || this.known.has(declaration.fqn)];
    this.known.add(declaration.fqn);
    if (declaration.datatype) {
      return this.props(declaration).map((prop) => ({
        value: prop, path: `${path}.${prop.name}`, visited, covered, wrap: (inner) => wrap({ ...this.validStruct(declaration), [prop.name]: inner }),
      }));
    }
    return declaration.kind === 'enum' ? [] : this.factories(declaration).flatMap(({ of, name, parameters }) => parameters.map((parameter, i) => ({
      value: parameter,
      path: `${path}=${of.name}.${name}(${parameter.name})`,
      visited,
      covered,
      wrap: (inner: unknown) =>
        wrap(this.exported(of)[name](...parameters.map((other, k) => k === i ? inner : other.optional ? undefined : this.valid(other)))),
    })));
  }

  private validStruct(declaration: Declaration): any {
    const required = Object.fromEntries(this.props(declaration).filter(({ optional }) => !optional)
      .map((prop) => [prop.name, VALID_BY_STRUCT[`${declaration.name}.${prop.name}`] ?? this.valid(prop)]));
    return { ...required, ...NEEDED[declaration.name] };
  }

  /** The static methods that return this type or a subtype, also of other classes. */
  public factories(declaration: Declaration): Factory[] {
    return this.factoriesByType.getOrInsertComputed(declaration.fqn, () => Object.values(this.api).flatMap((of) => (of.methods ?? [])
      .filter((method) => method.static && this.isA(method.returns?.type.fqn, declaration))
      .map(({ name, parameters = [] }) => ({ of, name, parameters })))
      // an ApiObject isn't valid at all places, and neither is the construct around one
      .filter(({ parameters }) => !parameters.some(({ name, type }) => type.fqn === 'cdk8s.ApiObject' || name === 'workload')));
  }

  private isA(fqn: string | undefined, wanted: Declaration): boolean {
    return fqn !== undefined && (fqn === wanted.fqn || this.api[fqn]?.interfaces?.includes(wanted.fqn) === true);
  }

  private exported({ name }: Declaration): any {
    return (library as any)[name];
  }
}
