import { Duration } from 'cdk8s';
import type { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { AppSecret, KeyOptions, Variable } from '../pod/config';
import { Check, copyOf } from '../core';
import type { ClusterFacts } from './cluster-facts';
import type { EndpointSpec } from './endpoint-spec';
import { Engine } from './engine';
import type { EngineSpec } from './engine-spec';
import type { Release } from './releases';
import { ServerTls } from './server-tls';

/**
 * How long a scaled-down member waits for a remaining member to take over. With two more minutes for its shutdown, this is the time that Cluster
 * Autoscaler allows a pod (--max-graceful-termination-sec).
 */
export const HELD_SECONDS = 480;

/**
 * Timing of the startup probe: a member waits for its volume, the API server and other members as long as it takes, and a restart would only
 * delay it.
 */
export const STARTS_WITHIN_A_DAY = { period: Duration.seconds(5), failureThreshold: Duration.days(1).toSeconds() / 5 };

/** What an engine knows about one account. */
export interface AccountReach {
  /** The virtual hosts that a limited account may use. Its `uri` has the first. */
  readonly virtualHosts?: string[];
  /** What it can delete of other accounts, and how to limit it. */
  readonly harm?: string;
}

/** The base of the library's engines. Their props are checked in `bind()`, where errors can name the path of the cluster. */
export abstract class BuiltInEngine<Props extends { readonly version: Release; readonly tls?: ServerTls }> extends Engine {
  public readonly props: Props;
  /** The preStop hook of the controller: one of its programs, which gets the name of the cluster. */
  public readonly controllerHook?: { readonly program: string; readonly timeout: Duration };
  /** Whether the members need the controller's record of recalled members. */
  public readonly membersReadReports?: boolean;

  public constructor(props: Props) {
    super();
    this.props = copyOf(props);
  }

  public get version(): string {
    return this.props?.version?.version;
  }

  /** Whether its data may be lost, and needs no backup. */
  public get isCache(): boolean {
    return false;
  }

  /** The kernel parameters of the members' pods. */
  public get sysctls(): { [name: string]: string } {
    return {};
  }

  /** Called after `bind()` has checked the props. */
  public reachOf(_username: string, _cluster: ClusterFacts): AccountReach {
    return {};
  }

  public bind(scope: Construct, cluster: ClusterFacts): EngineSpec {
    const given = this.props?.tls;
    const tls = given instanceof ServerTls ? given._forCluster(scope, cluster.name) : given;
    // clusters can share an engine, and each has its own certificate
    const engine = tls === given ? this : new (this.constructor as new (props: Props) => this)({ ...this.props, tls });
    return engine.specFor(scope, cluster);
  }

  /** Like `bind()`, with the cluster's Secret in `props.tls`. */
  protected abstract specFor(scope: Construct, cluster: ClusterFacts): EngineSpec;
}

/** Refuses less memory or storage than a server needs. */
export function checkMinimum(check: Check, prop: string, size: Size, minimum: Size, reason: string): void {
  const mebibytes = minimum.toMebibytes();
  const shown = mebibytes % 1024 === 0 ? `${mebibytes / 1024} GiB` : `${mebibytes} MiB`;
  check.that(size.toKibibytes() >= minimum.toKibibytes(), `${prop} must be at least ${shown}, got ${size.asString()}: ${reason}`);
}

/** Returns the Services `-primary` and `-replicas`, which select members by their label `role`. */
export function primaryAndReplicas(port: string): EndpointSpec[] {
  return [
    { suffix: 'primary', ports: [port], roleLabels: { role: 'primary' } },
    { suffix: 'replicas', ports: [port], roleLabels: { role: 'replica' } },
  ];
}

/** Returns environment variables with values from a Secret. `keys`: the key for each variable. */
export function secretVariables(secret: AppSecret, keys: { [variable: string]: string }, options?: KeyOptions): { [variable: string]: Variable } {
  return Object.fromEntries(Object.entries(keys).map(([variable, key]) => [variable, Variable.secret(secret, key, options)]));
}
