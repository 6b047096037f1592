import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import * as fc from 'fast-check';
import {
  Credentials, Engine, IConnectable, KeyValueStore, MessageBroker, MessageBrokerProps, ReplicatedDatabase, ReplicatedDatabaseProps,
} from '../../lib';

/** The props of a cluster with any engine. */
export type ClusterProps = ReplicatedDatabaseProps & MessageBrokerProps;

const PATTERNS = { ReplicatedDatabase, MessageBroker, KeyValueStore };

/** An engine for the tests that run for all engines. */
export interface EngineSample {
  /** The name of the engine in test names. */
  readonly what: string;
  readonly pattern: keyof typeof PATTERNS;
  readonly engine: () => Engine;
  /** Changes of a cluster that must not replace objects, by the name of what changes. */
  readonly changed: [string, Partial<ClusterProps>][];
  /** Random valid props of this engine. It is a function, because fast-check is slow to prepare a pattern. */
  readonly props: () => fc.Arbitrary<Partial<ClusterProps>>;
  /** The connection target of apps. Default: the cluster. */
  readonly target?: (cluster: any, props: Partial<ClusterProps>) => IConnectable;
  /** Props that a cluster with the longest possible name needs. */
  readonly withLongestName?: Partial<ClusterProps>;
  /** Whether apps need credentials. */
  readonly logsIn: boolean;
}

/** An existing Secret. */
export const SECRET = 'existing-secret';

/** Common properties of brokers with accounts. */
export const WITH_ACCOUNTS: Pick<EngineSample, 'pattern' | 'props' | 'target' | 'logsIn'> = {
  pattern: 'MessageBroker',
  props: () => fc.record({
    accounts: fc.uniqueArray(fc.record({ name: fc.stringMatching(/^[a-z]([-a-z0-9]{0,20}[a-z0-9])?$/) }), { minLength: 1, maxLength: 3, selector: ({ name }) => name }),
    systemCredentials: fc.constantFrom(Credentials.generated(), Credentials.fromSecret(SECRET)),
  }, { requiredKeys: [] }),
  target: (broker, { accounts }) => accounts === undefined ? broker : broker.account(accounts[0].name),
  logsIn: true,
};

/** A cluster with the required props, and additional ones. */
export function aCluster({ pattern, engine }: EngineSample, scope: Construct, props: Partial<ClusterProps> = {}, id = 'orders'): ReplicatedDatabase | MessageBroker | KeyValueStore {
  return new PATTERNS[pattern](scope, id, { engine: engine(), storage: { size: Size.gibibytes(50) }, ...props });
}
