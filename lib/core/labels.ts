import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, isLabelValue } from './check';
import { pickBy } from './collections';
import { Defaults } from './defaults';
import { checkScope } from './scope';
import { quote } from './quote';

const RECOMMENDED = 'app.kubernetes.io/';
const PART_OF = `${RECOMMENDED}part-of`;

/** The values of the recommended labels (`app.kubernetes.io/…`) of a workload. */
export interface LabelsProps {
  /** The name of the workload (`app.kubernetes.io/instance`). Selectors use it. */
  readonly instance: string;

  /** The role in the application (`app.kubernetes.io/component`): `web`, `database`, … */
  readonly component: string;

  /**
   * The software that the workload runs (`app.kubernetes.io/name`).
   *
   * @default - the same as `instance`
   */
  readonly product?: string;

  /**
   * The application that the workload belongs to (`app.kubernetes.io/part-of`).
   *
   * @default - the id of the chart
   */
  readonly partOf?: string;

  /**
   * The version of the software (`app.kubernetes.io/version`). Omitted if it isn't a valid label value.
   *
   * @default - none
   */
  readonly version?: string;

  /**
   * Additional labels of the objects and the pods. Keys in `app.kubernetes.io/` are reserved, because selectors use them.
   *
   * @default - none
   */
  readonly extra?: { [label: string]: string };

  /**
   * The selector of pods that weren't created by this library.
   *
   * @default - `app.kubernetes.io/instance` and `app.kubernetes.io/component`
   */
  readonly selector?: { [label: string]: string };
}

/**
 * The recommended labels of one workload, and the selector of its Services, NetworkPolicies and PodDisruptionBudgets.
 *
 * The default selector has only `instance` and `component`, and never changes: it is immutable in Deployments and StatefulSets.
 *
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/common-labels/
 */
export class Labels {
  /**
   * The labels that select the pods of a workload, before all of its labels are known.
   *
   * @internal
   */
  public static _selector(instance: string, component: string): { [key: string]: string } {
    return Object.freeze({ 'app.kubernetes.io/instance': instance, 'app.kubernetes.io/component': component });
  }

  /** All labels, for an object's metadata. */
  public readonly all: { [key: string]: string };

  /** The labels that select the workload's pods. */
  public readonly selector: { [key: string]: string };

  /** The labels of the pods. They omit `part-of`, so that changing it restarts no pod. */
  public readonly pod: { [key: string]: string };

  public constructor(scope: Construct, given: LabelsProps) {
    const check = new Check(checkScope(scope, 'Labels'));
    const props = check.constructProps(given, 'LabelsProps', new.target !== Labels);
    check.given('instance', props.instance, 'name the workload');
    check.given('component', props.component, 'name its role, such as \'web\'');
    const { instance, component, product = instance, partOf = Chart.of(scope).node.id, version, extra = {} } = props;
    const labels: { [key: string]: string } = {
      'app.kubernetes.io/name': product,
      'app.kubernetes.io/instance': instance,
      'app.kubernetes.io/component': component,
      'app.kubernetes.io/part-of': partOf,
      'app.kubernetes.io/managed-by': 'cdk8s',
    };
    if (version !== undefined) {
      check.string('version', version);
    }
    if (version && isLabelValue(version)) {
      labels['app.kubernetes.io/version'] = version;
    }
    const invalid = Object.keys(labels).find((key) => !isLabelValue(labels[key]) || labels[key] === '');
    if (invalid !== undefined) {
      const ofChart = ['partOf defaults to the chart\'s id, and', ': give partOf'];
      const [what, hint = ''] = invalid !== PART_OF ? [`label ${invalid}`] : props.partOf === undefined ? ofChart : ['partOf'];
      throw check.error(`${what} must have at most 63 letters, digits, '-', '_' and '.', got ${quote(labels[invalid])}${hint}`);
    }
    check.labels('extra', extra);
    const reserved = Object.keys(extra).find(isRecommended);
    check.that(reserved === undefined, () => `label ${reserved} is reserved for the library, got ${quote(extra[reserved!])}: use another name`);
    Object.assign(labels, Defaults.of(scope).resolve('metadata.labels.', extra, {}, 'labels'));
    this.all = Object.freeze(labels);
    const { selector } = props;
    if (selector !== undefined) {
      check.labels('selector', selector);
      check.that(Object.keys(selector).length > 0, 'selector is empty, which would select every pod of the namespace: name a label');
      const other = Object.keys(selector).find((key) => props.extra !== undefined && key in props.extra && props.extra[key] !== selector[key]);
      check.that(other === undefined, `label ${other} is '${props.extra?.[other!]}', and selects the pods as '${selector[other!]}': leave it out`);
    }
    this.pod = Object.freeze({ ...pickBy(labels, (key) => key !== PART_OF), ...selector });
    this.selector = selector ?? Labels._selector(props.instance, props.component);
  }
}

/** Whether a key is in `app.kubernetes.io/`, which selectors and tools rely on. */
export function isRecommended(label: string): boolean {
  return label.startsWith(RECOMMENDED);
}

/** Checks the keys and values of annotations. */
export function checkAnnotations(check: Check, prop: string, annotations: { [key: string]: string }): void {
  check.map(prop, annotations);
  for (const key of Object.keys(annotations)) {
    check.qualifiedName(`${prop}: a name`, key);
    check.string(`${prop}: ${key}`, annotations[key]);
  }
}
