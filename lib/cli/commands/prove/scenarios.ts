import type { KubeObject } from '../../../analysis/objects';
import type { Session } from '../../cluster';
import type { Product } from '../../databases';
import type { Waiting } from '../../system';
import type { Faults } from './faults';

/** A healthy instance, and the means to break it. */
export interface Situation {
  readonly pods: KubeObject[];
  /** The member that accepts the writes: the primary of a database, or the leader of the load's queue. */
  readonly primary: KubeObject;
  readonly product: Product;
  readonly session: Session;
  readonly faults: Faults;
  readonly waiting: Waiting;
}

/** One fault under load. */
export interface Scenario {
  readonly description: string;
  /** Whether the members can prepare for it, so that no engine may lose a write. */
  readonly isPlanned?: boolean;
  /** Whether it tests the data on the volumes, which a cache doesn't have. */
  readonly needsPersistence?: boolean;
  /** Causes the fault. Returns a check if the recovery isn't complete as soon as all members are ready. */
  cause(situation: Situation): Promise<void | (() => Promise<boolean>)>;
}

/** Longer than any engine needs for a failover, and shorter than the liveness probes need for a restart. */
const FROZEN_SECONDS = 40;

const nameOf = (pod: KubeObject): string => pod.metadata.name;

async function uidOfClaim({ cluster, namespace }: Session, pod: KubeObject): Promise<string | undefined> {
  const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: `data-${nameOf(pod)}` } };
  return (await cluster.find([claim], namespace))[0]?.metadata.uid;
}

/** The scenarios by name, in the order in which they run. */
export const SCENARIOS: { readonly [name: string]: Scenario } = {
  'delete-primary': {
    description: 'the pod of the primary is deleted, as in a node drain',
    isPlanned: true,
    async cause({ faults, primary }) {
      await faults.deleteGracefully(nameOf(primary));
    },
  },
  'force-delete-primary': {
    description: 'the pod of the primary is force-deleted',
    async cause({ faults, primary }) {
      await faults.deleteByForce(nameOf(primary));
    },
  },
  'kill-primary': {
    description: 'the server of the primary gets SIGKILL',
    cause: ({ faults, primary, product }) => faults.signal(nameOf(primary), product.name, 'KILL', [product.server]),
  },
  'freeze-primary': {
    description: `the server of the primary is stopped for ${FROZEN_SECONDS} s (SIGSTOP)`,
    async cause({ faults, primary, product: { name, server, agents = [] }, waiting }) {
      await faults.signal(nameOf(primary), name, 'STOP', [server, ...agents]);
      await waiting.sleep(FROZEN_SECONDS);
      // the container may be restarting. A member that remains frozen fails the recovery
      await faults.signal(nameOf(primary), name, 'CONT', [server, ...agents]).catch(() => {});
    },
  },
  'lose-volume': {
    description: 'the primary is force-deleted with its volume',
    needsPersistence: true,
    async cause({ faults, primary, session }) {
      const previous = await uidOfClaim(session, primary);
      await faults.deleteClaim(nameOf(primary));
      await faults.deleteByForce(nameOf(primary));
      return async () => ![undefined, previous].includes(await uidOfClaim(session, primary));
    },
  },
  'force-delete-all': {
    description: 'the pods of all members are force-deleted at once',
    needsPersistence: true,
    async cause({ faults, pods }) {
      await faults.deleteByForce(...pods.map(nameOf));
    },
  },
};
