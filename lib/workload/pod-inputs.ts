import { ApiObject } from 'cdk8s';
import { digest, pickBy } from '../core';
import { fieldsOf, isUnmodified } from '../core/manifest';
import { annotatePod } from '../pod';
import { Binding } from '../pod/network';
import { targetsOfPod } from '../analysis/objects';
import { AppObjects, Source } from './app-objects';
import { RELOADABLE } from './reloadable';

/** The pod annotation with the digest of the other objects that the pod reads: a change of one causes a rollout. */
const INPUTS = 'cdk8s-patterns/inputs';
/** Annotations of a ServiceAccount that no webhook copies to pods. */
const OF_TOOLS = /(argoproj\.io|helm\.sh|fluxcd\.io|checkov\.io|kube-score|cdk8s-patterns)\//;

/**
 * Annotates the template of a rendered workload with a digest of the values that its pods read from other objects of
 * the app. `pod`: the part of its `spec` whose references count.
 */
export function addInputsDigest(objects: AppObjects, workload: any, template: any, pod = template.spec): void {
  const find = objects.in(workload.metadata.namespace);
  const inputs: { [id: string]: unknown } = {};
  const classes = (pod.volumes ?? []).flatMap(({ csi }: any) => csi?.volumeAttributes?.secretProviderClass ?? [])
    .map((name: string) => ({ type: 'SecretProviderClass', name, read: 'at-start' }));
  for (const { type, name, part, read } of [...targetsOfPod(pod), ...classes]) {
    const source = read !== undefined || type === 'ServiceAccount' ? find(type, name) : undefined;
    if (source !== undefined && !isCovered(source, read)) {
      const key = part?.slice('key '.length);
      const values = type === 'ServiceAccount' ? identityOf(source as ApiObject, workload) : valuesOf(source, key);
      Object.keys(values).forEach((one) => inputs[`${type}/${name}/${one}`] = values[one]);
    }
  }
  if (Object.keys(inputs).length > 0) {
    annotatePod(template, { [INPUTS]: digest(inputs) });
  }
}

/** Whether a ConfigMap is named by its content, or is reloaded. */
function isCovered(source: Source, read: string | undefined): boolean {
  return ApiObject.isApiObject(source) && (source.metadata.getLabel('cdk8s-patterns/versioned') !== undefined
    || (read === 'continuously' && RELOADABLE.has(source)));
}

/** Returns what determines the value of a key, or of all keys. */
function valuesOf(source: Source, key: string | undefined): { [key: string]: unknown } {
  const ofKey = (map: any = {}) => pickBy<unknown>(map, (one) => one === (key ?? one));
  if (!ApiObject.isApiObject(source)) {
    // generated passwords never change
    return ofKey(source.strings);
  }
  const { data, binaryData, stringData, spec = {} } = fieldsOf(source) ?? {};
  switch (source.kind) {
    case 'SealedSecret':
      return spec.template?.data ? { ...spec.encryptedData, ...spec.template.data } : ofKey(spec.encryptedData);
    case 'ExternalSecret': {
      const { secretStoreRef: store, dataFrom, data: keys = [], target: { template = undefined } = {} } = spec;
      const remote = Object.fromEntries(keys.map(({ secretKey, ...from }: any) => [secretKey, from]));
      return { ...template ? remote : ofKey(remote), '/': { store, dataFrom, template } };
    }
    default:
      return pickBy(ofKey({ ...data, ...binaryData, ...stringData, ...spec }), (one) => !Binding.isImplied(source, one));
  }
}

/** The webhooks of cloud identities read the annotations of a ServiceAccount only when a pod is created. */
function identityOf(account: ApiObject, workload: any): { [key: string]: unknown } {
  const { annotations = {} } = (isUnmodified(account) ? account.metadata.toJson() : account.toJson()?.metadata) ?? {};
  // `metadata.annotations` are on all objects, and restart nothing
  return pickBy(annotations, (key) => !OF_TOOLS.test(key) && workload.metadata.annotations?.[key] === undefined);
}
