import { App, Chart, Size } from 'cdk8s';
import {
  Connection, Credentials, DatabaseEngine, Health, NetworkPolicy, Peer, PostgresImage, PostgresVersion, Probe, ReplicatedDatabase,
  StatelessWebApp, StorageClass, Tls, VolumeAttributesClass,
} from '../../lib';
import { aWebApp } from '../given';
import { app, attributes, database, expose, testRejected, untyped } from './table';

const untypedApp = (props: unknown) => app(untyped(props));
const untypedDatabase = (props: unknown) => database(untyped(props));
const storage = (storageClass: unknown) => untypedDatabase({ storage: { size: Size.gibibytes(1), storageClass } });
const peer = (given: Peer) => (chart: Chart) => aWebApp(chart).networkPolicy.allowFrom(given, [8080]);

/** A getter that throws. */
function unreadable(): never {
  throw new TypeError('gone');
}

testRejected('undefined and null values', [
  ['missing props of an app', (chart) => new StatelessWebApp(chart, 'api', untyped(undefined)), '[shop/api] props must be an object such as { name: value }, got undefined'],
  ['missing props of a database', (chart) => new ReplicatedDatabase(chart, 'orders', untyped(undefined)), '[shop/orders] props must be an object such as { name: value }, got undefined'],
  ['missing props of a policy', (chart) => new NetworkPolicy(chart, 'Policy', untyped(null)), '[shop/Policy] props must be an object such as { name: value }, got null'],
  ['a missing scope', () => new StatelessWebApp(untyped(undefined), 'api', untyped({})), '[api] scope must be a chart or a construct in one, got undefined: pass the chart'],
  ['an app as the scope', () => new StatelessWebApp(new App(), 'api', untyped({})), '[api] scope must be a chart or a construct in one, got an app: create a chart in it'],
  ['a storage class without a name', storage(StorageClass.existing(untyped(undefined))), '[shop/orders] storage class: name must be the name of an object (lower-case letters, digits, \'-\' and \'.\'), got undefined'],
  ['credentials without a Secret name', untypedDatabase({ systemCredentials: Credentials.fromSecret(untyped(undefined)) }),
    '[shop/orders] systemCredentials: the Secret\'s name must be the name of an object (lower-case letters, digits, \'-\' and \'.\'), got undefined'],
  ['a missing issuer', expose({ tls: Tls.certManager(untyped(undefined)) }), '[shop/api] expose: the cluster issuer must be the name of an object (lower-case letters, digits, \'-\' and \'.\'), got undefined'],
  ['a missing TLS Secret', expose({ tls: Tls.fromSecret(untyped(undefined)) }), '[shop/api] expose: the TLS Secret must be the name of an object (lower-case letters, digits, \'-\' and \'.\'), got undefined'],
  ['a key that is null', storage(StorageClass.awsEbs(untyped({ kmsKeyId: null }))), '[shop/orders] storage class.kmsKeyId is null: give it a value, or leave it out'],
  ['a volume attributes class without a name', attributes(VolumeAttributesClass.existing(untyped(undefined))),
    '[shop/orders] volume attributes class: name must be the name of an object (lower-case letters, digits, \'-\' and \'.\'), got undefined'],
  ['attributes that are null', attributes(VolumeAttributesClass.awsEbs(untyped({ iops: null }))), '[shop/orders] volume attributes class.iops is null: give it a value, or leave it out'],
  ['a namespace peer without labels', peer(Peer.namespaces({})), '[shop/api/Workload/NetworkPolicy] a peer has no labels, which would be every namespace: name a label'],
]);

testRejected('invalid types', [
  ['a number in a command', untypedApp({ command: ['serve', 8080] }), '[shop/api] command[1] must be a string, got 8080: put it in quotes'],
  ['a string as command', untypedApp({ command: 'node x' }), '[shop/api] command must be a list, got \'node x\': put it in brackets'],
  ['a number in a probe\'s command', untypedApp({ health: Health.of({ liveness: Probe.exec(untyped(['check', 5])) }) }), '[shop/api] liveness probe\'s command[1] must be a string, got 5: put it in quotes'],
  ['a list as a name', untypedApp({ name: ['api'] }), '[shop/api] name must be a DNS label (lower-case letters, digits and \'-\', starting with a letter), got [\'api\']: use a name such as \'my-app\''],
  ['a list as an image', untypedApp({ image: ['nginx:1'] }), '[shop/api] image must be an image reference such as \'ghcr.io/acme/web:1.4.2\', got [\'nginx:1\']'],
  ['a Map as resources', untypedApp({ resources: new Map() }), '[shop/api] resources must be an object such as { name: value }, got an instance of Map'],
  ['a Size as resources', untypedApp({ resources: Size.gibibytes(1) }), '[shop/api] resources must be an object such as { name: value }, got 1Gi'],
  ['a string as autoscaling', untypedApp({ autoscaling: 'on', resources: { cpu: '1' } }), '[shop/api] autoscaling must be an object such as { name: value }, got \'on\''],
  ['a BigInt as a port', untypedApp({ port: 8080n }), '[shop/api] port must be a port from 1 to 65535, got 8080n'],
  ['a string as PostgreSQL image', untypedDatabase({ engine: DatabaseEngine.postgresql(untyped({ version: PostgresVersion.V17, image: 'postgres:17' })) }),
    '[shop/orders] the image of PostgreSQL must be made by PostgresImage.of() or PostgresImage.percona(), got \'postgres:17\''],
  ['an image of another version', untypedDatabase({ engine: DatabaseEngine.postgresql({ version: PostgresVersion.V18, image: PostgresImage.percona(PostgresVersion.V16) }) }),
    '[shop/orders] the image is PostgreSQL 16.16, and the version is \'18.7\': leave the image out, or give both the same version'],
  ['a string as storage class', storage('fast'), '[shop/orders] storage.storageClass must be made by a factory such as StorageClass.existing(\'fast\'), got \'fast\''],
  ['undefined in databases', untypedDatabase({ databases: [undefined] }), '[shop/orders] databases[0] must be an object such as { name: value }, got undefined'],
  ['a symbol as a number of members', untypedDatabase({ members: Symbol('three') }),
    '[shop/orders] members must be odd to keep a quorum, and from 1 to 7, got Symbol(three): use 3, or 1 for a database that isn\'t replicated'],
  ['a sparse array', untypedApp({ command: Object.assign(new Array(2), { 1: 'run' }) }), '[shop/api] command[0] must be a string, got undefined: put it in quotes'],
  ['props that can\'t be read', (chart) => new StatelessWebApp(chart, 'api', untyped(Object.defineProperty({}, 'image', { enumerable: true, get: unreadable }))),
    '[shop/api] props can\'t be read: TypeError: gone'],
  ['a proxy that can\'t be read', untypedApp({ expose: new Proxy({}, { get: unreadable }) }), '[shop/api] props can\'t be read: TypeError: gone'],
  ['a string as volume attributes', attributes('fast'), '[shop/orders] storage.volumeAttributes must be made by a factory such as VolumeAttributesClass.existing(\'fast\'), got \'fast\''],
  ['a string as options of a connection', (chart) => aWebApp(chart).connectTo(Connection.external({ host: 'a.example.com', ports: [443] }), untyped('orders')),
    '[shop/api] connectTo: options must be an object such as { name: value }, got \'orders\''],
]);
