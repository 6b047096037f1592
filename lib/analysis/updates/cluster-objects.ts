import { KubeObject, mapsIn, namespaceOf, typeOf } from '../objects';
import { isLive, wasApplied } from './apply/last-applied';

/** What Kubernetes and Helm create without an owner. */
const CREATED = /^(Endpoints|Event|Lease|Node)\/|^ConfigMap\/kube-root-ca\.crt$|^ServiceAccount\/default$|^Service\/kubernetes$|^Secret\/sh\.helm\.release\./;

/** Returns the objects in the output of `kubectl get` that no manifest has created, such as pods and their claims. */
export function createdByCluster(objects: KubeObject[]): Set<KubeObject> {
  const templates = new Set(objects.filter((object) => typeOf(object) === 'StatefulSet').flatMap((owner) =>
    mapsIn(owner.spec?.volumeClaimTemplates).map(({ metadata }) => `${namespaceOf(owner)}/${metadata?.name}-${owner.metadata.name}`)));
  return new Set(objects.filter((object) => {
    const [type, { name, annotations, ownerReferences }] = [typeOf(object), object.metadata];
    return isLive(object) && !wasApplied(object) && (mapsIn(ownerReferences).length > 0 || CREATED.test(`${type}/${name}`)
      || (type === 'PersistentVolume' && annotations?.['pv.kubernetes.io/provisioned-by'])
      || (type === 'PersistentVolumeClaim' && templates.has(`${namespaceOf(object)}/${String(name).replace(/-\d+$/, '')}`)));
  }));
}
