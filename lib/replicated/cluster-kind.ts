import type { Construct } from 'constructs';
import type { Check, StructName } from '../core';
import type { EngineSpec } from '../engines';
import { BrokerAccount, resolveAccounts } from './broker-account';
import { hasDatabases } from './client-uri';
import { Database, resolveDatabases } from './database';
import type { Login } from './login';

/** The props that declare the logins of clients. Each kind of cluster accepts at most one of them. */
export interface LoginProps {
  readonly databases?: Database[];
  readonly accounts?: BrokerAccount[];
}

/** The differences between databases and brokers. */
export interface ClusterKind {
  /** The label `app.kubernetes.io/component`, and the name of the kind in error messages. */
  readonly component: string;
  readonly struct: StructName;
  /** An engine of this kind, for error messages. */
  readonly exampleEngine: string;
  resolveLogins(scope: Construct, cluster: string, props: LoginProps): Login[];
  /** Refuses an engine of another kind. */
  checkEngine?(check: Check, product: string, spec: EngineSpec, props: LoginProps): void;
}

export const DATABASE: ClusterKind = {
  component: 'database',
  struct: 'ReplicatedDatabaseProps',
  exampleEngine: 'DatabaseEngine.postgresql()',
  resolveLogins: (scope, cluster, { databases = [{ name: cluster.replace(/-/g, '_') }] }) => resolveDatabases(scope, cluster, databases),
  checkEngine: (check, product, { clientUri }) => check.that(hasDatabases(clientUri), `${product} has no databases: use MessageBroker, or another engine`),
};

const BROKER: ClusterKind = {
  component: 'broker',
  struct: 'MessageBrokerProps',
  exampleEngine: 'BrokerEngine.rabbitmq() or a class that extends Engine',
  resolveLogins: (scope, cluster, { accounts = [{ name: cluster }] }) => resolveAccounts(scope, cluster, accounts),
  checkEngine: (check, product, { clientUri }, { accounts }) => {
    check.that(!hasDatabases(clientUri), `${product} is a database: use ReplicatedDatabase, or another engine`);
    check.that(clientUri !== undefined || accounts === undefined,
      `${product} doesn't support authentication: leave accounts out`);
  },
};

/** The clusters of `EngineConformance`, which accept engines of both kinds. */
const TRIAL: ClusterKind = {
  component: 'trial',
  struct: 'ReplicatedWorkloadProps',
  exampleEngine: 'a class that extends Engine',
  resolveLogins: (_, cluster) => ['one', 'two'].map((name) => ({ name, username: name, database: name, secretName: `${cluster}-${name}`, generated: true })),
};

export function kindOf(check: Check, component: string | undefined): ClusterKind {
  const kind = [DATABASE, BROKER, TRIAL].find((candidate) => candidate.component === component);
  check.that(kind !== undefined, 'ReplicatedWorkload can\'t be extended directly: extend ReplicatedDatabase or MessageBroker');
  return kind!;
}
