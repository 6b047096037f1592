import type { Database } from '../../../lib';
import type { TimeBudget } from './time-budgets';
import type { KubeObject } from './cluster';
import type { Endpoints } from './reachability';

/** Options of the app that exist for every engine. */
export interface AppOptions {
  readonly members?: number;
  /** Memory of each member, in MiB. */
  readonly memoryMi?: number;
  /** StorageClass of the members' volumes. */
  readonly storageClass?: string;
  /** Changes each rendered object, for what no option of the library does, such as switching a guarantee off. */
  readonly change?: (object: any) => void;
}

/** The state of a healthy cluster. */
export interface Settled {
  /** The member that accepts the load's writes: the primary of a database, or the leader of the load's stream. */
  readonly primary: KubeObject;
  readonly members: string[];
  /** Increases with each election, also of the same member; undefined if the engine has no such counter. */
  readonly timeline?: number;
}

/** How long writes may pause, by the fault of the primary. */
export interface Pauses {
  readonly forced: TimeBudget;
  readonly graceful: TimeBudget;
  readonly crash: TimeBudget;
  readonly killed: TimeBudget;
  /** All its processes are killed, and the kubelet delays the restart. */
  readonly lockExpiry: TimeBudget;
  readonly partition: TimeBudget;
  readonly frozen: TimeBudget;
  readonly update: TimeBudget;
  /** The primary is removed by scaling down, and its pod is force-deleted. Default: as for an update. */
  readonly abandoned?: TimeBudget;
}

/** How clients connect to the engine. */
export interface Clients {
  /** The Service for writes, and its port. */
  readonly service: string;
  readonly port: number;
  /** The Secret with the account of the load. */
  readonly account: string;
  /** The engine's driver in `load/`: see `load/sql.js` and `load/jetstream.js`. */
  readonly driver: string;
  /** Whether the driver can identify the member that committed (`stamp`), and the members that report to be the primary (`isPrimary`). */
  readonly identifiesWriter: boolean;
  /** An image with Node 20 and the engine's client library in /app/node_modules. */
  readonly image?: string;
  /** Upper limit for each of the two loads, in writes per second. */
  readonly mostPerSecond?: number;
}

/** A change of the manifests that every member has to receive. */
export interface Change {
  readonly name: string;
  readonly manifests: () => string;
  /** Whether the change is in effect on every member. */
  readonly has: () => Promise<boolean>;
}

/** The steps from a fault to the first write, in milliseconds; undefined for a step that wasn't observed. */
export interface Steps { readonly [step: string]: number | undefined }

/** Records the steps of a failover. */
export interface FailoverRecorder {
  /** Waits for the next election, which the same member may win. */
  readonly moved: (since: number) => Promise<unknown>;
  /** The steps since a moment, the new primary, and all events as text for a file. */
  readonly result: (since: number, old: string) => Promise<{ steps: Steps; winner: string; text: string }>;
  readonly close: () => void;
}

/** What the scenarios need for the bootstrap, deletion and restore of a database. */
export interface Lifetime {
  /** Runs SQL on one member as the superuser. */
  readonly asSuperuser: (member: string, sql: string) => Promise<any[][]>;
  /** ConfigMaps that members create; the first is the bootstrap marker. */
  readonly bootstrapMarkers: string[];
  /** Whether a member is initialising the cluster's data. */
  readonly isBootstrapping: (pod: KubeObject) => boolean;
  /** Parts of the reported reason when there is no primary because a member doesn't respond, and because data is missing. */
  readonly waitReason: string;
  readonly missingData: string;
  /** The container's environment variables with the passwords of the system Secret, by their keys. */
  readonly passwords: { readonly [key: string]: string };
  /** The app's manifests with additional databases. */
  readonly withDatabases: (databases: Database[]) => string;
}

/** How to fill the disk of a member. */
export interface SmallDisk {
  /** Size of each volume: enough for the initial data and the load's writes. */
  readonly mebibytes: number;
  /** The size of a volume whose claim has to match it, if the library rejects `mebibytes` as `storage.size`. */
  readonly claimMebibytes?: number;
  /** Options that reduce the disk usage. */
  readonly options: AppOptions;
  /** Makes the primary write more than its preallocated files can hold. */
  readonly write?: (primary: string) => Promise<unknown>;
  /** How long writes may pause when the disk of the primary is full. */
  readonly pause: TimeBudget;
  /** Whether one full disk blocks the writes of all members, as a resource alarm of RabbitMQ does. */
  readonly blocksAll?: boolean;
  /** How long a server waits before it repeats a write to a full disk, if that is noticeable. */
  readonly retrySeconds?: number;
  /** Whether a member replicates from the primary. */
  readonly follows: (member: string) => Promise<boolean>;
}

/** An engine in an app that uses it, with all that the scenarios for every engine need. */
export interface EngineUnderTest {
  /** The name of the cluster and its StatefulSet, and the prefix of its pods. */
  readonly cluster: string;
  /** The label `app.kubernetes.io/component` of the members: `database`, `broker` or `key-value-store`. */
  readonly component: string;
  /** The Deployments of the app. */
  readonly deployments: string[];
  readonly clients: Clients;
  /** The Service for reads, from which members that can't serve are removed. */
  readonly replicas: string;
  readonly pauses: Pauses;
  /** Scenarios that don't apply, by the first word of their file names, with the reason. */
  readonly skips: { readonly [scenario: string]: string };
  readonly changes: Change[];
  /** Options with which the server doesn't start. */
  readonly invalidOptions?: AppOptions;

  /** The app's manifests, with access for the load's pods. */
  readonly synth: (options: AppOptions) => string;
  /** Creates the table or queue of the load, if `settled` needs it. */
  readonly prepare?: () => Promise<unknown>;
  /** The state that the members report when all pods are ready; throws if the cluster isn't healthy yet. */
  readonly settled: (pods: KubeObject[]) => Promise<Settled>;
  /** Requests a switchover. The caller waits for its completion. */
  readonly switchover: (from: Settled, to: string) => Promise<unknown>;
  /** Whether a switchover since then has made this member the primary. It is needed if an election is too fast to show in the pause of writes. */
  readonly promotedBySwitchover?: (primary: KubeObject, since: Date) => Promise<boolean>;
  /** Whether the primary has stepped down since then, because two of its own requests for the leader lock were in conflict. */
  readonly steppedDownByConflict?: (primary: KubeObject, since: Date) => Promise<boolean>;
  /** Kills the server of a member with SIGKILL. */
  readonly killServer: (pod: KubeObject) => Promise<unknown>;
  /** Whether a process in the container restarts the server, so that the container continues to run. */
  readonly restartsServer: boolean;
  /** Uses the app like its users do, and returns a summary. */
  readonly smokeTest: () => Promise<string>;
  /** The sorted members in the engine's own membership list, without removed ones. */
  readonly registeredMembers: () => Promise<string[]>;
  /** Manual steps of the documentation before and after scaling down. */
  readonly beforeScaleDown?: (leaving: string[]) => Promise<unknown>;
  readonly afterScaleDown?: () => Promise<unknown>;

  /** Endpoints that are open to clients, and those that are open only to members. */
  readonly endpoints: () => Promise<{ open: Endpoints; closed: Endpoints }>;
  /** Connects from one member to another by its name, on all ports for members. */
  readonly reachMember: (from: string, host: string) => Promise<unknown>;

  /**
   * With asynchronous replication: the seconds of acknowledged writes that a fault may lose, by the first word of its
   * scenario's file name and by its label.
   */
  readonly lossSeconds?: (scenario: string, fault: string) => number;
  /** How long the other members wait for a last primary that may have writes which they lack. */
  readonly lastPrimaryWaitSeconds?: number;
  /** Whether a member uses only these system passwords, by their keys. Default: by its copy of the Secret. */
  readonly usesPasswords?: (member: string, passwords: { [key: string]: string }) => Promise<boolean>;

  /** The label of the primary's pod, which the Service for writes selects. */
  readonly primaryLabel?: string;
  /** A process of the member that can freeze separately, with a word of its command. */
  readonly freezableProcess?: { readonly name: string; readonly word: string };
  /** The setting for synchronous replication, and its required value, also while a member is down. */
  readonly quorum?: { readonly read: (primary: string) => Promise<string>; readonly pattern: RegExp };
  /** The last primary before all members stopped. */
  readonly lastPrimary?: () => Promise<string | undefined>;
  /** Whether the engine recorded, before all members died, that the primary had no synchronous standby. */
  readonly wasWithoutStandby?: () => Promise<boolean>;
  /** The manual recovery of the documentation when there is no primary. */
  readonly recoverManually?: () => Promise<unknown>;
  /** If recovery requires a confirmation after the death of all members and the loss of a volume: returns the pending request. */
  readonly needsConfirmation?: () => Promise<string | undefined>;
  readonly recorder?: () => Promise<FailoverRecorder>;
  readonly lifecycle?: Lifetime;
  readonly smallDisk?: SmallDisk;
}
