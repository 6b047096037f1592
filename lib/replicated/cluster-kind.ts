import type { Construct } from 'constructs';
import type { Check, StructName } from '../core';
import type { EngineSpec } from '../engines';
import { resolveAccounts } from './broker-account';
import { hasDatabases } from './client-uri';
import { Database, resolveDatabases } from './database';
import { KeyValueAccount, checkKeyValueSupport, resolveKeyValueAccounts } from './key-value-account';
import type { Login } from './login';
import type { CloudNativePgPooler } from './pooler';

/** The props that differ between the kinds of clusters. Each accepts at most one of those that declare the logins of clients. */
export interface LoginProps {
  readonly databases?: Database[];
  readonly accounts?: KeyValueAccount[];
  readonly pooler?: CloudNativePgPooler;
  readonly storage?: unknown;
}

/** The differences between databases, brokers and key-value stores. */
export interface ClusterKind {
  /** The label `app.kubernetes.io/component`, and the name of the kind in error messages. */
  readonly component: string;
  readonly struct: StructName;
  /** An engine of this kind, for error messages. */
  readonly exampleEngine: string;
  /** Whether its props may lack `storage`. */
  readonly isStorageOptional?: boolean;
  /** The default of `backup.schedule`, if a nightly backup would lose too much. */
  readonly backupSchedule?: string;
  resolveLogins(scope: Construct, cluster: string, props: LoginProps): Login[];
  /** Refuses an engine of another kind. */
  checkEngine?(check: Check, product: string, spec: EngineSpec, props: LoginProps): void;
}

export const DATABASE: ClusterKind = {
  component: 'database',
  struct: 'ReplicatedDatabaseProps',
  exampleEngine: 'DatabaseEngine.postgresql()',
  resolveLogins: (scope, cluster, { databases = [{ name: cluster.replace(/-/g, '_') }] }) => resolveDatabases(scope, cluster, databases),
  checkEngine: (check, product, spec) => {
    refuseKeyValueStore(check, product, spec);
    check.that(hasDatabases(spec.clientUri), `${product} has no databases: use MessageBroker, or another engine`);
  },
};

const BROKER: ClusterKind = {
  component: 'broker',
  struct: 'MessageBrokerProps',
  exampleEngine: 'BrokerEngine.rabbitmq() or a class that extends Engine',
  resolveLogins: (scope, cluster, { accounts = [{ name: cluster }] }) => resolveAccounts(scope, cluster, accounts),
  checkEngine: (check, product, spec, props) => {
    refuseKeyValueStore(check, product, spec);
    checkAccounts(check, product, spec, props);
  },
};

const KEY_VALUE_STORE: ClusterKind = {
  component: 'key-value-store',
  struct: 'KeyValueStoreProps',
  exampleEngine: 'KeyValueEngine.valkey() or a class that extends Engine',
  isStorageOptional: true,
  // it archives no log, so a restore loses all writes since the last backup
  backupSchedule: '0 * * * *',
  resolveLogins: (scope, cluster, { accounts = [{ name: cluster }] }) => resolveKeyValueAccounts(scope, cluster, accounts),
  checkEngine: (check, product, spec, props) => {
    const { keyValueSupport: support } = spec;
    checkAccounts(check, product, spec, props);
    check.that(support !== undefined, `${product} isn't a key-value store: use MessageBroker, or an engine with keyValueSupport`);
    check.all(
      () => check.that(props.storage !== undefined || support!.withoutStorage === true,
        `storage is missing, and ${product} keeps its data on a volume: give it a size: { size: Size.gibibytes(5) }`),
      () => checkKeyValueSupport(check, product, props.accounts ?? [], support!),
    );
  },
};

function refuseKeyValueStore(check: Check, product: string, { keyValueSupport }: EngineSpec): void {
  check.that(keyValueSupport === undefined, `${product} is a key-value store: use KeyValueStore, or another engine`);
}

function checkAccounts(check: Check, product: string, { clientUri }: EngineSpec, { accounts }: LoginProps): void {
  check.that(!hasDatabases(clientUri), `${product} is a database: use ReplicatedDatabase, or another engine`);
  check.that(clientUri !== undefined || accounts === undefined, `${product} doesn't support authentication: leave accounts out`);
}

/** The clusters of `EngineConformance`, which accept engines of all kinds. */
const TRIAL: ClusterKind = {
  component: 'trial',
  struct: 'ReplicatedWorkloadProps',
  exampleEngine: 'a class that extends Engine',
  resolveLogins: (_, cluster) => ['one', 'two'].map((name) => ({ name, username: name, database: name, secretName: `${cluster}-${name}`, generated: true })),
};

export function kindOf(check: Check, component: string | undefined): ClusterKind {
  const kind = [DATABASE, BROKER, KEY_VALUE_STORE, TRIAL].find((candidate) => candidate.component === component);
  check.that(kind !== undefined, 'ReplicatedWorkload can\'t be extended directly: extend ReplicatedDatabase or MessageBroker');
  return kind!;
}
