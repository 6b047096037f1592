import { KubeObject, Reference, displayName, targetsOfPod } from '../../analysis/objects';
import { oneCalled } from '../cluster';
import { InputError } from '../terminal';
import { PRODUCTS, Product, WANT } from './products';

/** A database, broker or key-value store, with the objects that it needs to run. */
export interface Instance {
  readonly name: string;
  readonly product: Product;
  readonly objects: KubeObject[];
}

/** Returns one of the recommended labels. */
export const labelOf = ({ metadata }: KubeObject, key: string): string => metadata.labels?.[`app.kubernetes.io/${key}`] as string;

/** Returns the StatefulSet of the only database or broker, or of the one called `wanted`: `NAME` or `NAMESPACE/NAME`. */
export function findMembers(objects: KubeObject[], wanted?: string): KubeObject {
  const all = objects.filter((object) => object.kind === 'StatefulSet' && ['database', 'broker', 'key-value-store'].includes(labelOf(object, 'component'))
    && objects.some(({ kind, metadata }) => kind === 'Deployment' && metadata.name === `${object.metadata.name}-controller`) && productOf(object));
  return oneCalled(wanted, all.map((members) => ({ name: members.metadata.name, namespace: members.metadata.namespace, members })), {
    what: `ReplicatedDatabase, MessageBroker or KeyValueStore (${PRODUCTS.map(({ name }) => name).join(', ')})`,
    where: 'the manifests',
    otherwise: 'give the output of cdk8s synth, or use --engine',
  }).members;
}

export function productOf(members: KubeObject): Product | undefined {
  return PRODUCTS.find(({ name }) => name === labelOf(members, 'name'));
}

/** Returns the object of an instance that is called `<name><suffix>`. */
export function partOf({ name, objects }: Instance, kind: string, suffix = ''): KubeObject {
  const found = objects.find((object) => object.kind === kind && object.metadata.name === `${name}${suffix}`);
  if (found === undefined) {
    throw new InputError(`the manifests have no ${kind} ${name}${suffix}: give the complete output of cdk8s synth`);
  }
  return found;
}

/** Returns the configuration of the controller, which lists the logins and their Secrets. */
export function wantOf(instance: Instance): any {
  const want = JSON.parse(instance.objects.find(({ data }) => data?.[WANT])?.data[WANT] ?? '{}');
  if (!want.databases?.[0]?.secretName || !want.system || !want.secrets) {
    throw new InputError(`${displayName(partOf(instance, 'Deployment', '-controller'))} has no known configuration: synthesise the manifests with this version of cdk8s-patterns`);
  }
  return want;
}

/** Returns the ConfigMaps and Secrets that the `spec` of a pod uses. The kubelet ignores a missing image pull Secret. */
export function referencesOf(pod: any): Pick<Reference, 'type' | 'name' | 'optional'>[] {
  return targetsOfPod(pod).filter(({ name, read }) => name !== undefined && read !== undefined);
}
