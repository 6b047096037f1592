import { KubeObject, isStandard, podTemplateOf, typeOf } from '../../objects';
import { growth } from '../claims';
import { Finding, finding } from '../finding';
import type { Change } from '../update';
import { CNPG_CLUSTER } from './cloudnative-pg';

/** The fields with which the custom resources of operators request volumes. */
const STORAGE = /\.(volumeClaimTemplates?|persistence|storage|storageClass(Name)?|dataVolumeClaimSpec|volumeSpec|volume)($|[.[])/;
const MEMBERS = /\.(clusterSize|count|instances|members|numberOfInstances|replicas|size)$/;
/** The types of topics, buckets and databases that a controller manages outside of Kubernetes. */
const EXTERNAL_DATA = /^(\w*(Bucket|Database)|KafkaTopic|ObjectBucketClaim|(Database|DB|RDS|SQL)(Cluster|Instance))\.|^(Cluster|Instance)\.rds\.|^Table\.dynamodb\.|^(Queue|Vhost)\.rabbitmq\./;

/** Returns all values by their paths. Items with a name are identified by it. */
function fieldsOf(value: any, path = 'spec'): [string, any][] {
  const inner = Object.entries<any>(typeof value === 'object' ? value ?? {} : {}).flatMap(([key, item]) =>
    fieldsOf(item, Array.isArray(value) ? `${path}[${item?.name ?? item?.metadata?.name ?? key}]` : `${path}.${key}`));
  return [[path, value], ...inner];
}

const requestsStorage = (object: KubeObject) => !isStandard(object) && fieldsOf(object.spec).some(([path]) => STORAGE.test(path));

/** Returns what the deletion of a custom resource can do to data. */
export function customLoss(object: KubeObject): string | undefined {
  if (EXTERNAL_DATA.test(typeOf(object)) && !/^(orphan|retain)$/i.test(object.spec.deletionPolicy)) {
    return 'can make its controller delete its data';
  }
  return requestsStorage(object) ? 'can make its operator delete its volumes' : undefined;
}

/** The volumes and members of any operator, recognised by the usual names of their fields. */
export function* customResources({ type, before, after, fields }: Change): Iterable<Finding> {
  if (fields.length === 0 || type === CNPG_CLUSTER || podTemplateOf(before) || !requestsStorage(before)) {
    return;
  }
  const next = new Map(fieldsOf(after.spec));
  for (const [field, from] of fieldsOf(before.spec).filter(([path, value]) => typeof value !== 'object' && value !== next.get(path))) {
    const [to, isStorage] = [next.get(field), STORAGE.test(field)];
    const details = { field, solution: 'take a backup, and check in the documentation of the operator that it supports the change' };
    if (isStorage && /\.(size|storage)$/.test(field) && growth(from, to) < 0) {
      yield finding('volume-shrunk', after, `${field} shrinks from ${from} to ${to}, which only a new, empty volume can do`, details);
    } else if (isStorage && /\.(class|storageClass(Name)?)$/.test(field)) {
      yield finding('storage-class-changed', after, `${field} is no longer '${from}', and a volume of another class starts empty`, details);
    } else if (!isStorage && MEMBERS.test(field) && typeof from === 'number' && from > 1 && to <= from / 2) {
      yield finding('below-quorum', after, `${field} keeps ${to} of ${from} members, which is no majority`, details);
    } else if (/\.(postgresVersion|version)$/.test(field) && Math.abs(majorOf(to) - majorOf(from)) > 0) {
      yield finding('major-version', after, `${field} changes from version ${majorOf(from)} to ${majorOf(to)}, so a rollback may be impossible`, details);
    }
  }
}

const majorOf = (version: unknown) => Number.parseInt(String(version).replace(/^v/, ''));
