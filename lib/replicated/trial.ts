import { Size } from 'cdk8s';
import { Construct } from 'constructs';
import { Durability, Engine } from '../engines';
import type { Connection } from '../pod/network';
import { clientConnection } from './endpoint';
import { ReplicatedWorkload } from './replicated-workload';
import type { ReplicatedWorkloadProps } from './replicated-workload-props';

/** A test case of `EngineConformance`. */
export interface TrialProps {
  /** Its description in findings. */
  readonly description: string;
  readonly name?: string;
  readonly namespace?: string;
  readonly props: Partial<ReplicatedWorkloadProps>;
}

/** The longest valid name of a cluster. */
const LONGEST_NAME = 'n'.repeat(40);
const MEMBERS = [1, 3, 5, 7];
const GIBIBYTE = Size.gibibytes(1);

/** A cluster that accepts any engine: with databases, with accounts, or without authentication. */
export class TrialCluster extends ReplicatedWorkload {
  public constructor(scope: Construct, id: string, engine: Engine, props: Partial<ReplicatedWorkloadProps>) {
    super(scope, id, { engine, storage: { size: Size.gibibytes(10) }, ...props }, 'trial');
  }

  public get endpoint(): Connection {
    return clientConnection(this, this._cluster, this.networkPolicy, this._cluster.logins[0]);
  }
}

/** Returns the test cases. Every engine must accept the first. */
export function trials({ durabilities }: Engine): TrialProps[] {
  const combinations = MEMBERS.flatMap((members) => durabilities.filter((one) => members > 1 || one !== Durability.ZERO_LOSS).map((durability) =>
    ({ description: `with ${members} members and ${durability}`, props: { members, durability } })));
  return [
    { description: 'with three members', props: {} },
    ...combinations,
    { description: 'with a name of 40 characters', name: LONGEST_NAME, props: {} },
    { description: 'in another namespace', namespace: 'elsewhere', props: {} },
    { description: 'with little memory', props: { resources: { cpu: '100m', memory: GIBIBYTE } } },
    { description: 'with much memory', props: { resources: { cpu: '16', memory: Size.gibibytes(64) } } },
    { description: 'with metadata.partOf', props: { metadata: { partOf: 'something' } } },
  ];
}
