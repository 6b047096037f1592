import { Check, checkAnnotations, quote } from '../core';
import { AccessMode } from '../pod/storage';

/** The pods of an existing Deployment or StatefulSet that has the name of the app. */
export interface AdoptedPods {
  /**
   * All labels of the existing selector (`spec.selector.matchLabels`), which is immutable. All objects of the app use this selector.
   */
  readonly podLabels: { [label: string]: string };

  /**
   * The name of the existing main container. If the object wasn't created by `kubectl apply`, a different name adds a second container.
   *
   * @default - the name of the app
   */
  readonly containerName?: string;
}

/** An existing Service of the adopted pods. */
export interface AdoptedService {
  /**
   * The name of the Service.
   *
   * @default - the name of the app
   */
  readonly name?: string;

  /** The name of the Service's port for the app, or `''` if it has none. Renaming the port would briefly leave it without endpoints. */
  readonly portName: string;

  /**
   * Whether the Service is headless (`clusterIP: None`), which is immutable.
   *
   * @default false
   */
  readonly headless?: boolean;
}

/** An existing Deployment and its Service. */
export interface AdoptedWebApp extends AdoptedPods {
  /**
   * The existing Service.
   *
   * @default - there is no Service to adopt
   */
  readonly service?: AdoptedService;
}

/** An entry of the `volumeClaimTemplates` of an existing StatefulSet, which are immutable. */
export interface AdoptedClaim {
  /** The name of the template. The app needs a `Volume.perPod` with the same name. */
  readonly name: string;

  /**
   * The labels of the claims.
   *
   * @default - none
   */
  readonly labels?: { [label: string]: string };

  /**
   * The annotations of the claims.
   *
   * @default - none
   */
  readonly annotations?: { [annotation: string]: string };

  /**
   * The access mode of the claims.
   *
   * @default AccessMode.READ_WRITE_ONCE
   */
  readonly accessMode?: AccessMode;
}

/** An existing StatefulSet, with its Service and its claims. */
export interface AdoptedStatefulSet extends AdoptedPods {
  /** The Service that gives its members DNS names (`spec.serviceName`). */
  readonly headlessService: string;

  /**
   * Whether `headlessService` in fact has a cluster IP, which is immutable. If so, the members have no DNS names, and clients use that Service.
   *
   * @default false
   */
  readonly hasAddress?: boolean;

  /**
   * The name of the Service through which clients reach the ready members.
   *
   * @default - the name of the app; `headlessService` with `hasAddress`
   */
  readonly service?: string;

  /**
   * The existing `volumeClaimTemplates`, in their order.
   *
   * @default - one for each `Volume.perPod` of the app, in the order of their names, without labels
   */
  readonly claims?: AdoptedClaim[];
}

/** The annotation that lists the immutable fields which an adopted object has kept. */
export const ADOPTED = 'cdk8s-patterns/adopted';
/** Labels that Kubernetes sets, with values that differ between pods. */
const GENERATED_LABELS = ['pod-template-hash', 'controller-revision-hash', 'statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index'];

/** Returns the annotation with the kept fields if the object is adopted. */
export function adoptedAnnotation(isAdopted: boolean, ...fields: string[]): { [key: string]: string } {
  return isAdopted ? { [ADOPTED]: fields.join(', ') } : {};
}

/** Checks the selector and the container name of adopted pods. */
export function checkAdoptedPods<T extends AdoptedPods>(check: Check, given: T | undefined): T | undefined {
  if (given === undefined) {
    return undefined;
  }
  const adopted = check.props('adopt', given);
  const { podLabels, containerName } = adopted;
  check.given('adopt.podLabels', podLabels, 'name the labels of its selector (spec.selector.matchLabels)');
  check.labels('adopt.podLabels', podLabels);
  check.that(Object.keys(podLabels).length > 0, 'adopt.podLabels is empty, which would select every pod of the namespace: name the labels of its selector');
  const wrong = Object.keys(podLabels).find((label) => GENERATED_LABELS.includes(label));
  check.that(wrong === undefined, `adopt.podLabels has ${wrong}, which Kubernetes sets on each pod: leave it out, and name the labels of spec.selector.matchLabels`);
  if (containerName !== undefined) {
    check.dnsLabel('adopt.containerName', containerName);
  }
  return adopted;
}

/** Checks the settings of an adopted Service. */
export function checkAdoptedService(check: Check, given: AdoptedService | undefined): AdoptedService | undefined {
  if (given === undefined) {
    return undefined;
  }
  const { name, portName, headless = false } = check.props('adopt.service', given);
  if (name !== undefined) {
    check.dnsLabel('adopt.service.name', name);
  }
  check.given('adopt.service.portName', portName, 'set the name of its port, or \'\' if it has none');
  if (portName !== '') {
    check.dnsLabel('adopt.service.portName', portName);
  }
  check.boolean('adopt.service.headless', headless);
  return { name, portName, headless };
}

/** Checks the claim templates of an adopted StatefulSet against `known`, the names of the app's own templates. */
export function checkAdoptedClaims(check: Check, claims: AdoptedClaim[] | undefined, known: string[]): void {
  if (claims === undefined) {
    return;
  }
  check.list('adopt.claims', claims, (item, claim) => {
    const { name, labels = {}, annotations = {}, accessMode } = check.props(item, claim);
    check.that(known.includes(name), `${item}.name must be the name of a Volume.perPod of the app (${known.join(', ') || 'it has none'}), got ${quote(name)}: give the app such a volume`);
    check.labels(`${item}.labels`, labels);
    checkAnnotations(check, `${item}.annotations`, annotations);
    check.oneOf(`${item}.accessMode`, accessMode, Object.values(AccessMode));
  });
  const names = claims.map(({ name }) => name);
  check.that(new Set(names).size === names.length, `adopt.claims names one of them twice, got ${quote(names)}: leave one out`);
  const missing = known.find((name) => !names.includes(name));
  check.that(missing === undefined, `adopt.claims has no '${missing}', which is a Volume.perPod of the app: claim templates can't be added to a StatefulSet, so leave the volume out, or name its template`);
}
