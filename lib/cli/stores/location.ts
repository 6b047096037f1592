import { KubeObject, podTemplateOf } from '../../analysis/objects';
import { oneCalled } from '../cluster';
import { InputError } from '../terminal';

/** The props that name a path in a store. */
export const PROPS = ['backup', 'restoreFrom'];
/** The volume with `config.json` and the keys of the stores. */
export const STORE_VOLUME = 'backup';

/** The kinds of policies, each with the field of its selector. */
export const POLICIES: { [resource: string]: string } = {
  'NetworkPolicy.networking.k8s.io': 'podSelector',
  'CiliumNetworkPolicy.cilium.io': 'endpointSelector',
  'ApplicationNetworkPolicy.networking.k8s.aws': 'podSelector',
  'FQDNNetworkPolicy.networking.gke.io': 'podSelector',
};
/** The resources in which locations are found. */
export const STORE_RESOURCES = ['ConfigMap', 'CronJob.batch', 'Deployment.apps', 'StatefulSet.apps', ...Object.keys(POLICIES)];
/** The folder of each prop's keys in the volume of the stores. */
const FOLDERS: { [prop: string]: string } = { backup: 'store/', restoreFrom: 'source/' };

/** The path of `backup` or `restoreFrom` of a database, a broker, volumes or Secrets. */
export interface Location {
  readonly name: string;
  readonly namespace?: string;
  readonly prop: string;
  /** The content of `config.json`. */
  readonly config: any;
  /** A workload whose pods have the keys, the identity and the egress for the store. */
  readonly user: KubeObject;
  /** The CronJob of full backups, if there is one. */
  readonly cronJob?: KubeObject;
  /** All objects of its namespace. */
  readonly neighbours: KubeObject[];
}

/** Returns the location of the only cluster with an object store, or of the one called `wanted`: `NAME` or `NAMESPACE/NAME`. */
export function findLocation(objects: KubeObject[], where: string, wanted?: string, wantedProp?: string): Location {
  const { object, config, name, namespace } = oneCalled(wanted, configsIn(objects), {
    what: 'server with an object store',
    where,
    otherwise: 'set the prop backup. For volume snapshots and CloudNativePG, use kubectl get volumesnapshots or '
      + 'kubectl get backups.postgresql.cnpg.io',
  });
  const prop = wantedProp ?? PROPS.find((one) => config[one])!;
  if (!config[prop]) {
    throw new InputError(`${name} has no ${prop} with an object store: leave --of out`);
  }
  const neighbours = objects.filter(({ metadata }) => metadata.namespace === namespace);
  const users = neighbours.filter((one) => storeSources(one).some(({ configMap }) => configMap?.name === object.metadata.name));
  const cronJob = users.find(({ kind, metadata }) => kind === 'CronJob' && metadata.name === `${name}-backup`);
  // the Jobs have no access to the source of a restore
  const user = prop === 'backup' ? cronJob : users.find(({ kind }) => ['StatefulSet', 'Deployment'].includes(kind));
  if (user === undefined) {
    throw new InputError(`no workload of ${name} uses the store of ${prop}: give the complete output of cdk8s synth`);
  }
  return { name, namespace, prop, config, user, cronJob, neighbours };
}

/** Returns the configurations of the backups among the objects. */
export function configsIn(objects: KubeObject[]): { object: KubeObject; config: any; name: string; namespace: string }[] {
  return objects.flatMap((object) => {
    const [config, { namespace }] = [configIn(object), object.metadata];
    return config ? [{ object, config, name: config.name, namespace: namespace! }] : [];
  });
}

/** Returns the names of the Secrets with the keys and the passphrase of a location. */
export function storeSecrets({ user, prop }: Location): string[] {
  const secrets = storeSources(user).flatMap(({ secret }) => secret ?? []);
  return [...new Set(secrets.filter(({ items }) => items?.[0].path.startsWith(FOLDERS[prop])).map(({ name }) => name))];
}

/** Returns the Secrets and ConfigMaps that a workload mounts for its stores. */
export function storeSources(workload: KubeObject): any[] {
  return podTemplateOf(workload)?.spec.volumes?.find(({ name }: any) => name === STORE_VOLUME)?.projected?.sources ?? [];
}

function configIn({ kind, metadata, data }: KubeObject): any {
  try {
    const config = kind === 'ConfigMap' ? JSON.parse(data['config.json']) : undefined;
    return metadata.name === `${config.name}-backup-config` && PROPS.some((prop) => config[prop]) ? config : undefined;
  } catch {
    return undefined;
  }
}
