import { Size } from 'cdk8s';
import { Account, BackupStore, DatabasePrivileges, MessageBroker, RabbitmqRemoval } from '../../../../lib';
import { aChart, aDatabase, aKeyValueStore, aWorker, mysql, objectsOf, rabbitmq, warningsOf } from '../../../given';
import { RESTART, UpdateCase } from './objects';

/** Without the programs and the generated Secrets, which have cases of their own. */
const essential = (scope: any) => objectsOf(scope)
  .filter(({ kind, data }) => ['Deployment', 'ServiceAccount', 'StatefulSet'].includes(kind) || data?.['want.json']);
const database = (props: object, ...names: string[]) => essential(aDatabase(aChart(), {
  ...props,
  databases: [{ name: 'a', users: names.map((name) => ({ name, privileges: DatabasePrivileges.READ_ONLY })) }],
}));
const accounts = (names: string[]) => ({ accounts: ['a', ...names].map((name) => ({ name })) });
const broker = (props: object, ...names: string[]) => essential(new MessageBroker(aChart(), 'events',
  { engine: rabbitmq(props), storage: { size: Size.gibibytes(10) }, ...accounts(names) }));
const store = (...names: string[]) => essential(aKeyValueStore(aChart(), accounts(names)));
const sized = (...cpus: string[]) =>
  cpus.flatMap((cpu, i) => essential(aDatabase(aChart(), { resources: { cpu } }, `db${i}`)));
const backedUpAs = (role: string) => {
  const account = Account.aws(`arn:aws:iam::111122223333:role/${role}`);
  const backup = { store: BackupStore.s3({ bucket: 'acme', region: 'eu-west-1', account }) };
  let objects: any[] = [];
  warningsOf(() => objects = database({ backup }));
  return objects;
};
const ownedBy = (owner: string) => essential(aDatabase(aChart(), { databases: [{ name: 'a', owner }] }));
const withClientOf = (...names: string[]) => {
  const [chart, privileges] = [aChart(), DatabasePrivileges.READ_ONLY];
  const orders = aDatabase(chart, { databases: [{ name: 'a', users: names.map((name) => ({ name, privileges })) }] });
  aWorker(chart).connectTo(orders.user(names[0]));
  return essential(chart);
};
const LOCKED = ['note login-locked', RESTART];

/** Users that are removed, identities that change, and clusters that restart together. */
export const NEIGHBOURS: UpdateCase[] = [
  ['a removed user of PostgreSQL', database({}, 'b'), database({}), LOCKED],
  ['a removed user that old pods have', withClientOf('b', 'c'), withClientOf('c'),
    ['error login-locked', RESTART, RESTART]],
  ['a previous owner', ownedBy('b'), ownedBy('c'), ['error login-remains', RESTART]],
  ['a removed user of MySQL', database({ engine: mysql() }, 'b'), database({ engine: mysql() }), LOCKED],
  ['a removed account of RabbitMQ', broker({}, 'b'), broker({}), LOCKED],
  ['an account in `removed`', broker({}, 'b'), broker({ removed: [RabbitmqRemoval.account('b')] }),
    ['error irreversible', RESTART]],
  ['a removed account of Valkey', store('b'), store(), LOCKED],
  ['another role for backups', backedUpAs('a'), backedUpAs('b'), ['warning stale-config']],
  ['one of two databases restarts', sized('100m', '100m'), sized('100m', '200m'), [RESTART, RESTART]],
  ['both restart', sized('100m', '100m'), sized('200m', '200m'),
    ['note simultaneous-restarts', ...Array(4).fill(RESTART)]],
];
