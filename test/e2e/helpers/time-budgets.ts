/**
 * Times in seconds. A result is printed with its `expected` time, and a test fails beyond the `budget`. The difference allows for a busy machine.
 */
export interface TimeBudget {
  readonly expected: number;
  readonly budget: number;
  /** Upper limit for the median of five or more results, for a guarantee whose absence would stay within the budget. */
  readonly median?: number;
}

/**
 * From apply to all pods ready except the controller's, with the images on the nodes. This time depends on the processor: the start of the
 * pipeline with RabbitMQ keeps two cores of 2 GHz busy for 50 to 66 s.
 */
export const UP: TimeBudget = { expected: 60, budget: 100 };

/** A failover waits for the expiry of the leader lock (20 s) only if the lock isn't released; a dead pod or process is detected at once. */
export const FORCE_DELETED_GAP: TimeBudget = { expected: 3, budget: 15 };
/** On an idle machine, the median of five runs is 1.0 to 1.3 s with the switchover in `preStop`, and 2.0 to 2.7 s without. */
export const GRACEFUL_GAP: TimeBudget = { expected: 1, budget: 15, median: 1.8 };

/**
 * All processes of the container are killed: the kubelet restarts it, Patroni finds its server stopped and releases the leader lock. Without
 * a restart, the lock has to expire.
 */
export const KILLED_GAP: TimeBudget = { expected: 5, budget: 30 };

/** The leader lock isn't released: 20 s until it expires, one loop of Patroni (2 s), and the promotion. */
export const LOCK_EXPIRY_GAP: TimeBudget = { expected: 23, budget: 35 };

/** The leader lock has to expire. The budget is shorter than the partition, so that the end of the partition doesn't count as a failover. */
export const PARTITION_GAP: TimeBudget = { expected: 15, budget: 35 };
export const PARTITION_SECONDS = 40;

/**
 * A frozen primary doesn't release its leader lock, which has to expire. The budget is as long as the freeze, so that its end doesn't count as a
 * failover. The liveness probe would restart the container after a minute.
 */
export const FROZEN_GAP: TimeBudget = { expected: 23, budget: 40 };
export const FROZEN_SECONDS = 40;
/** From the end of a freeze or partition until the member streams again: one loop, and a rewind. */
export const CATCHES_UP: TimeBudget = { expected: 20, budget: 90 };

/** For faults that must not affect writes. The budget allows for a busy machine, and is shorter than a failover. */
export const NO_PAUSE: TimeBudget = { expected: 1, budget: 5 };
/** Six times the lifetime of the leader lock. */
export const API_OUTAGE_SECONDS = 120;

/** A server that can't write WAL stops; until then single statements fail. */
export const FULL_DISK_GAP: TimeBudget = { expected: 5, budget: 30 };

/** The replicas of a stream start an election after 4 to 9 s without a leader. A client times out after 3 s. */
export const STREAM_GAP: TimeBudget = { expected: 10, budget: 60 };

/** One planned switchover. */
export const UPDATE_GAP: TimeBudget = { expected: 1, budget: 15 };

/** Limits for steps that no client waits for. */
export const SETTLED_SECONDS = 180;
export const ROLLED_SECONDS = 600;
export const ROLLOUT_SECONDS = 180;

/** From the recovery's start to the first acknowledged row, after all members were down at once. */
export const OUTAGE_BUDGET = 120;

/** The readiness probe runs every 5 s and has a failure threshold of 3. The liveness probe would take a minute. */
export const UNREADY: TimeBudget = { expected: 15, budget: 30 };

/** From a change of a Service's endpoints until kube-proxy has applied it on all nodes. */
export const ENDPOINTS_UPDATED_SECONDS = 2;

/** After a graceful shutdown of all members, without the last primary: a container starts, and all other members respond. */
export const FULL_SHUTDOWN: TimeBudget = { expected: 30, budget: 30 };
/** From the moment that a member can be scheduled until it streams, including a rewind. */
export const REJOINED: TimeBudget = { expected: 60, budget: 60 };
/** After a kill of all members and the loss of a volume: the leader lock wasn't released, and has to expire (20 s). */
export const LOST_VOLUME: TimeBudget = { expected: 45, budget: 90 };
/** After a power failure: containers restart, with the kubelet's back-off, and the leader lock may have to expire (20 s). */
export const POWER_FAILURE: TimeBudget = { expected: 25, budget: 120 };
/** From the moment that a member can't be scheduled: one reconcile loop, the replacement of a volume and a pod, and a copy of the data. */
export const SCHEDULED: TimeBudget = { expected: 60, budget: 150 };
/** Reinitialisation of a member: two reconcile loops, and a copy of the data. */
export const REINITIALISED: TimeBudget = { expected: 60, budget: 180 };
/** How long a test waits beyond a budget, to distinguish late from never. */
export const EXTRA_SECONDS = 30;
