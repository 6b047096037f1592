import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { ConnectOptions, Connection, ExternalConnectionProps, IConnectable, Peer } from '../../lib';
import { aDatabase, aWebApp } from '../given';
import { Row, testRejected, untyped } from './table';

const connect = (target: (scope: Construct) => IConnectable, options?: ConnectOptions) => (chart: Chart) =>
  aWebApp(chart).connectTo(target(chart), options);
const external = (given: Partial<ExternalConnectionProps>, options?: ConnectOptions) =>
  connect(() => Connection.external({ host: 'pay.example.com', ports: [443], ...given }), options);

testRejected('invalid connections', [
  ['a connection to undefined', connect(() => untyped(undefined)),
    '[shop/api] connectTo needs something to connect to, got undefined: pass a construct of this library or Connection.external()'],
  ['a connection to null', connect(() => untyped(null)),
    '[shop/api] connectTo needs something to connect to, got null: pass a construct of this library or Connection.external()'],
  ['a connection to a string', connect(() => untyped('orders')),
    '[shop/api] connectTo needs something to connect to, got \'orders\': pass a construct of this library or Connection.external()'],
  ['a connection to a cluster with several databases', connect((scope) => aDatabase(scope, { databases: [{ name: 'orders' }, { name: 'stock' }] })),
    '[shop/orders] it has 2 databases (orders, stock): connect to one of them, by database(\'orders\')'],
  ['a binding name with a space', connect((scope) => aDatabase(scope), { name: 'my db' }),
    '[shop/api] connectTo: name must be a DNS label (lower-case letters, digits and \'-\', starting with a letter), got \'my db\': use a name such as \'my-app\''],
  ['an unknown binding entry', connect((scope) => aDatabase(scope), { env: { PGHOST: 'hostname' } }),
    '[shop/api] PGHOST refers to \'hostname\' of \'orders\', which has type, provider, host, port, database, jdbc, ca-file, username, password, uri, ca.crt, sslmode, sslrootcert, encoded-username, encoded-password: use one of these'],
  ['an existing variable', (chart) => aWebApp(chart, { env: { PGHOST: 'elsewhere' } }).connectTo(aDatabase(chart), { env: { PGHOST: 'host' } }),
    '[shop/api] the variable PGHOST is set already, to something else: use another name'],
  ['a database in another namespace', connect((scope) => aDatabase(new Chart(scope.node.root, 'stock', { namespace: 'stock' }))),
    '[shop/api] connectTo(\'orders\') needs a Secret of the namespace \'stock\', which pods in \'shop\' can\'t mount: call allowClient(name, \'shop\') of this connection, and connect to Connection.shared(\'orders\', \'stock\')'],
  ['an app in a chart without a namespace', connect((scope) => aWebApp(new Chart(scope.node.root, 'site'), {}, 'web')),
    '[shop/api] connectTo(\'web\') connects two charts, but only one has a namespace: set a namespace for both'],
  ['an empty external host', external({ host: ' ' }),
    '[shop/api] Connection.external(): host must be a host name such as \'db.example.com\' in lower case, or an address, got \' \''],
  ['an IP address as CIDR block', external({ cidrs: ['203.0.113.5'] }),
    '[shop/api] Connection.external(): cidrs must be blocks such as \'203.0.113.0/24\', got \'203.0.113.5\''],
  ['a host name as CIDR block', external({ cidrs: ['pay.example.com'] }),
    '[shop/api] Connection.external(): cidrs must be blocks such as \'203.0.113.0/24\', got \'pay.example.com\''],
  ['variables from an external connection without a kind', external({}, { env: { PAY_HOST: 'host' } }),
    '[shop/api] connectTo(\'pay.example.com\'): a connection without a kind has no binding, so it takes no name and no env: set a kind, as in { kind: \'kafka\' }'],
  ['a binding name for an external connection without a kind', external({}, { name: 'pay' }),
    '[shop/api] connectTo(\'pay.example.com\'): a connection without a kind has no binding, so it takes no name and no env: set a kind, as in { kind: \'kafka\' }'],
  ['empty cidrs, which would allow all addresses', external({ cidrs: [] }),
    '[shop/api] Connection.external(): cidrs is empty: name a block such as \'203.0.113.0/24\', or leave it out'],
  ...['10.0.0.0/33', '10.0.0.0/08', '999.0.0.0/8', '2001:db8::/129', 'fe80::1%eth0/64', ':::::/1'].map((cidr): Row => [`'${cidr}' as CIDR block`, external({ cidrs: [cidr] }),
    `[shop/api] Connection.external(): cidrs must be blocks such as '203.0.113.0/24', got '${cidr}'`]),
  ['an invalid CIDR block of a peer', (chart) => aWebApp(chart).networkPolicy.allowTo(Peer.cidrs(['nonsense']), [443]),
    '[shop/api/Workload/NetworkPolicy] a peer must be blocks such as \'203.0.113.0/24\', got \'nonsense\''],
  ['a peer without CIDR blocks, which would allow all addresses', (chart) => aWebApp(chart).networkPolicy.allowTo(Peer.cidrs([]), [443]),
    '[shop/api/Workload/NetworkPolicy] a peer needs at least one block, got none: use Peer.internet() for all public addresses'],
  ['a peer label with a space', (chart) => aWebApp(chart).networkPolicy.allowFrom(Peer.pods({ 'my app': 'web' }), [8080]),
    '[shop/api/Workload/NetworkPolicy] a peer\'s label must be a name such as \'example.com/limit\', got \'my app\''],
  ['a peer label that cdk8s can\'t render', (chart) => aWebApp(chart).networkPolicy.allowFrom(Peer.pods({ constructor: 'web' } as any), [8080]),
    '[shop/api/Workload/NetworkPolicy] a peer\'s label can\'t be called \'constructor\', which cdk8s mistakes for the class of the map: use another name'],
  ['a peer with an invalid namespace', (chart) => aWebApp(chart).networkPolicy.allowFrom(Peer.pods({ app: 'web' }, 'My.Team'), [8080]),
    '[shop/api/Workload/NetworkPolicy] a peer\'s namespace must be the name of a namespace (lower-case letters, digits and \'-\', at most 63), got \'My.Team\': use a name such as \'shop\''],
  ['an external connection without ports', external({ ports: [] }), '[shop/api] Connection.external(): ports is empty: name the ports'],
  ['an external connection to port 65536', external({ ports: [443, 65536] }),
    '[shop/api] Connection.external(): ports must be ports from 1 to 65535, got 65536'],
  ['an external connection with a duplicate port', external({ ports: [443, 443] }),
    '[shop/api] Connection.external(): port 443 is given twice: leave one of them out'],
  ['a connection to an object without an endpoint', connect(() => untyped({})),
    '[shop/api] connectTo needs something to connect to, got an object without an endpoint: pass a construct of this library or Connection.external()'],
  ['a duplicate connection', (chart) => {
    const [api, orders] = [aWebApp(chart), aDatabase(chart)];
    api.connectTo(orders);
    api.connectTo(orders);
  }, '[shop/api] connectTo: it has a binding called \'orders\' already: connect once, or give another name'],
  ['two connections with the same name', (chart) => {
    const api = aWebApp(chart);
    api.connectTo(aDatabase(chart));
    api.connectTo(aDatabase(chart, {}, 'stock'), { name: 'orders' });
  }, '[shop/api] connectTo: it has a binding called \'orders\' already: connect once, or give another name'],
  ['a binding name that is too long for its volume', connect((scope) => aDatabase(scope), { name: 'b'.repeat(60) }),
    `[shop/api] connectTo: name must have at most 55 characters so that the names derived from it fit, got 60 ('${'b'.repeat(60)}'): use a shorter name`],
  ['a binding variable with a space', connect((scope) => aDatabase(scope), { env: { 'PG HOST': 'host' } }),
    '[shop/api] connectTo: a variable\'s name must have letters, digits and \'_\' only and start with no digit, got \'PG HOST\''],
  ['an entry name from Object.prototype', connect((scope) => aDatabase(scope), { env: { PGHOST: 'constructor' } }),
    '[shop/api] PGHOST refers to \'constructor\' of \'orders\', which has type, provider, host, port, database, jdbc, ca-file, username, password, uri, ca.crt, sslmode, sslrootcert, encoded-username, encoded-password: use one of these'],
]);
