import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, Defaults } from '../../core';
import { ClusterSettings, Engine, GENERATED_CERTIFICATE, GeneratedCertificate, Parameters, ServerTls } from '../../engines';
import { ContainerKind, ResolvedResources, resolveResources } from '../../pod';
import { POOLER_PARAMETERS } from './parameters';
import { PooledLogin, Pools, sizePools } from './pools';
import { CloudNativePgPooler, PoolMode } from './props';

/** The prop `pooler` with all defaults applied. */
export interface PoolerSettings extends Required<Omit<CloudNativePgPooler, 'resources'>> {
  readonly resources: ResolvedResources;
}

/** The pooler of a `ReplicatedDatabase`. */
export interface ResolvedPooler extends PoolerSettings {
  /** The name of its Deployment, its Service and its Secret. */
  readonly name: string;
  readonly pools: Pools;
  /** The certificate of the members, which the pooler presents too. */
  readonly tls?: ServerTls;
  readonly generated: GeneratedCertificate;
}

/** The user ID in the default image. */
export const PGBOUNCER_USER = 998;
/** The role that looks up the verifiers of clients, also in pooler_role.py and follow.sh. No declared user can have this name. */
export const POOLER_ROLE = '_pooler';
/** In seconds. Both default to 15, which PgBouncer would add to the pause of a failover. */
export const RECONNECT = { server_connect_timeout: '3', server_login_retry: '1' };
const IMAGE = 'ghcr.io/cloudnative-pg/pgbouncer:1.26.2';
const REPLICAS = 2;
const CONTAINER: ContainerKind = { kind: 'programs', cpu: '100m', cpuLimit: '1', memory: Size.mebibytes(256) };

/** Returns the name that the pooler of a cluster has or would have, if the engine supports one. */
export function poolerName({ name, engine }: { readonly name: string; readonly engine: Engine }): string | undefined {
  return engine._postgres && `${name}-pooler`;
}

/** Checks the rules that hold with and without an operator. */
export function resolvePoolerSettings(
  scope: Construct, given: CloudNativePgPooler, checkParameters: (check: Check, parameters: Parameters) => void, scratch?: Size,
): PoolerSettings {
  const check = new Check(scope);
  const { poolMode = PoolMode.SESSION, image = IMAGE, parameters = {}, ...props } = check.props('pooler', given);
  const { replicas } = Defaults.of(scope).resolve('pooler.', { replicas: props.replicas }, { replicas: REPLICAS }, 'replicas');
  const [resources] = check.all(
    () => resolveResources(scope, props.resources, CONTAINER, { prop: 'pooler.resources', scratch }),
    () => checkParameters(check, parameters),
    () => check.integer('pooler.replicas', replicas, 1),
    () => check.oneOf('pooler.poolMode', poolMode, Object.values(PoolMode)),
    () => check.image('pooler.image', image),
  );
  return { replicas, poolMode, image, parameters, resources };
}

/** Checks `pooler` of a `ReplicatedDatabase`, and sizes its pools. */
export function resolvePooler(
  scope: Construct, given: CloudNativePgPooler, cluster: ClusterSettings & { readonly engine: Engine; readonly logins: PooledLogin[] },
): ResolvedPooler {
  const [check, name, { engine, logins, restoreFrom }] = [new Check(scope), poolerName(cluster), cluster];
  check.that(name !== undefined, `pooler is PgBouncer, which works only with DatabaseEngine.postgresql(), got ${engine.product}: leave it out`);
  const [settings] = check.all(
    () => resolvePoolerSettings(scope, given, (_, declared) => POOLER_PARAMETERS.check(check, declared)),
    () => check.that(!restoreFrom?.facts.standby,
      'pooler needs a role, which can\'t be created while restoreFrom.standby is true: add it with the promotion'),
    () => check.that(logins.every(({ database, username }) => ![database, username].includes('pgbouncer')),
      'pooler reserves the name \'pgbouncer\' for its console: rename that database or user'),
  );
  const { parameters, tls } = engine._postgres!();
  const pools = sizePools(check, settings, logins, parameters);
  return { ...settings, name: name!, pools, tls: tls?._forCluster(scope, cluster.name), generated: GENERATED_CERTIFICATE.get(scope)! };
}
