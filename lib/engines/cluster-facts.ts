import type { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import type { BackupFacts, ResolvedBackup, ResolvedRestore, RestoreFacts } from '../backup';
import { AppSecret } from '../pod/config';
import { Check, Labels, millicores, warn } from '../core';
import { IpFamily, familiesOf } from '../pod/network';
import type { ResolvedResources } from '../pod';
import { Capacity, capacityOf } from '../pod/storage';
import { ResolvedStorage, headlessName, memberHosts, memberNames, serviceHost } from '../workload';
import type { ClientAccount } from './client-account';
import { ServerTls } from './server-tls';

/** Whether acknowledged writes survive a failover, and whether writes continue while members are missing. */
export enum Durability {
  /**
   * Synchronous replication: an acknowledged write survives the loss of any minority of the members. While no other member can confirm it, a write
   * waits. Reads continue.
   */
  ZERO_LOSS = 'zero-loss',

  /** Like ZERO_LOSS while another member can confirm writes. While no member can, writes continue, and would be lost with the primary. */
  AVAILABLE = 'available',

  /** Asynchronous replication: only the primary confirms a write. Writes that no replica has received are lost with the primary. */
  BEST_EFFORT = 'best-effort',
}

/** The maximum size of a cluster. More members would make writes slower, and outages hardly rarer. */
export const MOST_MEMBERS = 7;

/** The part of a cluster that is known before its engine is called. */
export interface ClusterSettings {
  readonly name: string;
  readonly members: number;
  readonly durability: Durability;
  readonly confirmDataDeletion: boolean;
  readonly resources: ResolvedResources;
  readonly storage: ResolvedStorage;
  /** The labels of the members. */
  readonly labels: Labels;
  /** The name of the Secret with the passwords of the system users. */
  readonly systemSecret: string;
  readonly backup?: ResolvedBackup;
  readonly restoreFrom?: ResolvedRestore;
}

/** The description of a cluster that `Engine.bind()` receives. */
export class ClusterFacts {
  /**
   * @internal
   */
  public static _of(scope: Construct, settings: ClusterSettings, accounts: ClientAccount[]): ClusterFacts {
    return new ClusterFacts(scope, settings, accounts);
  }

  /** The name of the cluster, which is the prefix of the names of its objects: at most 40 characters. */
  public readonly name: string;
  /** The number of members: 1, 3, 5 or 7. */
  public readonly members: number;
  /** The names of the members' pods: `<name>-0`, … */
  public readonly memberNames: string[];
  /** The names of the members of the largest possible cluster. After a scale-down, removed members may still be running. */
  public readonly possibleMemberNames: string[];
  /** The DNS names of the members, in the order of `memberNames`. They resolve before a pod is ready. */
  public readonly memberHosts: string[];
  /** The name of the Service that gives each member its DNS name. */
  public readonly headlessService: string;
  /** The DNS name of the headless Service. That of a member is `<pod name>.<headlessHost>`. */
  public readonly headlessHost: string;
  /** The labels that select the members' pods. */
  public readonly selector: { [label: string]: string };
  /** The durability of acknowledged writes: one of the engine's `durabilities`. */
  public readonly durability: Durability;
  /** Whether automatic deletions of data require manual confirmation: the engine's own programs may delete none without it. */
  public readonly confirmDataDeletion: boolean;
  /** The CPU request of each member, in cores. */
  public readonly cpu: number;
  /** The CPU limit of each member, in cores. */
  public readonly cpuLimit: number;
  /** The memory request and limit of each member. */
  public readonly memory: Size;
  /** The size with which each member's volume is created. It may be expanded later. */
  public readonly storage: Size;
  /** Whether each member has a PersistentVolumeClaim. Only a `KeyValueStore` can lack them. */
  public readonly hasClaims: boolean;
  /** The owners of the databases, sorted by database, or the accounts of a broker or store, sorted by name. */
  public readonly accounts: ClientAccount[];
  /** The additional users of all databases, sorted by name. The engine declares what it supports of them in `userSupport`. */
  public readonly users: ClientAccount[];
  /** The location and the retention of backups, if the cluster has any. */
  public readonly backup?: BackupFacts;
  /** The backups that the cluster is bootstrapped from, if any. */
  public readonly restoreFrom?: RestoreFacts;

  /**
   * The keys that `passwords()` has declared.
   *
   * @internal
   */
  public _passwords: string[] = [];

  /**
   * @internal
   */
  public readonly _capacity: Capacity;

  private readonly check: Check;

  private constructor(private readonly scope: Construct, private readonly settings: ClusterSettings, accounts: ClientAccount[]) {
    const { name, members, durability, confirmDataDeletion, resources, storage, labels } = settings;
    this.check = new Check(scope);
    this.name = name;
    this.members = members;
    this.memberNames = memberNames(name, members);
    this.possibleMemberNames = memberNames(name, MOST_MEMBERS);
    this.headlessService = headlessName(name);
    this.headlessHost = serviceHost(scope, this.headlessService);
    this.memberHosts = memberHosts(scope, name, members);
    this.selector = labels.selector;
    this.durability = durability;
    this.confirmDataDeletion = confirmDataDeletion;
    this.cpu = millicores(resources.cpu) / 1000;
    this.cpuLimit = millicores(resources.cpuLimit) / 1000;
    this.memory = resources.memory;
    this._capacity = capacityOf(storage.claim);
    this.storage = this._capacity.initial;
    this.hasClaims = !storage.isEphemeral;
    this.accounts = accounts.filter(({ privileges }) => privileges === undefined);
    this.users = accounts.filter(({ privileges }) => privileges !== undefined);
    this.backup = settings.backup?.facts;
    this.restoreFrom = settings.restoreFrom?.facts;
  }

  /** Whether the pods have only IPv6 addresses, according to the `ClusterProfile`. */
  public get ipv6Only(): boolean {
    return !familiesOf(this.scope).includes(IpFamily.IPV4);
  }

  /** The DNS names of the Services that `memberServicePorts` creates, in the order of `memberNames`. Each Service has the name of its pod. */
  public get memberServiceHosts(): string[] {
    return this.memberNames.map((member) => serviceHost(this.scope, member));
  }

  /** All labels of the cluster, for objects that the engine creates itself. */
  public get labels(): { [label: string]: string } {
    return this.settings.labels.all;
  }

  /**
   * Declares the passwords of the system users, and returns their Secret: `<name>-system`, which a Job generates once with these keys, or the Secret
   * of `systemCredentials`. Call it once, with all keys.
   */
  public passwords(keys: string[]): AppSecret {
    this.check.list('passwords', keys, (prop, key) => this.check.dataKey(prop, key));
    this.check.that(keys.length > 0 && new Set(keys).size === keys.length, 'passwords needs keys that differ, and at least one: name each once');
    this.check.that(this._passwords.length === 0, 'passwords was called twice: name all keys at once');
    this._passwords = [...keys];
    return AppSecret._generatedBy(this.scope, this.settings.systemSecret, this._passwords);
  }

  /** Checks `tls`, and returns it with its Secret. For `generated()` and `certManager()`, the cluster gets a certificate, and clients its CA. */
  public resolveTls(tls: ServerTls): ServerTls {
    this.check.instance('resolveTls: tls', tls, ServerTls, 'ServerTls.certManager()');
    const resolved = tls._forCluster(this.scope, this.name);
    resolved._check(this.check, 'tls');
    resolved.secret?._emit(this.scope, 'tls');
    return resolved;
  }

  /** Rejects invalid props: throws an error that begins with the path of the cluster. */
  public fail(message: string): void {
    this.checkSentence('fail', message);
    throw this.check.error(message);
  }

  /** Prints a warning at synthesis, and adds it to the metadata of the construct. */
  public warn(message: string): void {
    this.checkSentence('warn', message);
    warn(this.scope, 'custom-engine', message);
  }

  private checkSentence(method: string, message: string): void {
    this.check.string(`cluster.${method}(): the message`, message);
    this.check.that(message.trim() !== '', `cluster.${method}() was given no message: say what is wrong, the value, and what to do`);
  }
}
