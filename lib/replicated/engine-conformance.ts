import { types } from 'util';
import { App, Chart } from 'cdk8s';
import { WARNING_IDS, Warnings } from '../core';
import type { Engine } from '../engines';
import { POD_NAME_LABEL, differs, immutableFields } from '../analysis/objects';
import { brokenReferences } from './references';
import { TrialCluster, TrialProps, trials } from './trial';

/** Validation errors begin with the path of a construct in brackets. Other jsii languages add a prefix. */
const VALIDATION_ERROR = /^(Error: )?(Validation failed[^\n]*\n\s*)?\[/;
const NAME = 'trial';
const NAMESPACE = 'trials';

/**
 * Conformance tests for a custom engine, which the library's engines pass too. They synthesise clusters with every number of members, every
 * durability and several sizes, and check the manifests. A test of your engine expects no findings:
 *
 *     const findings = EngineConformance.findings(BrokerEngine.rabbitmq({ version: RabbitmqVersion.V4_3 }));
 *
 * They run no cluster: discovery, durability and failover need end-to-end tests.
 */
export class EngineConformance {
  /**
   * Returns one sentence for each problem. A valid engine has none.
   *
   * `later`: the same engine with other settings or versions, to which a cluster must be updatable.
   */
  public static findings(engine: Engine, later: Engine[] = []): string[] {
    const [sample, ...others] = trials(engine);
    const first = synthesise(engine, sample);
    if (first.objects === undefined) {
      return [`${sample.description}: ${first.error}`];
    }
    return [
      ...differences(first, synthesise(engine, sample)),
      ...problemsOf(sample.description, first, first.objects, true),
      ...others.flatMap((trial) => problemsOf(trial.description, synthesise(engine, trial), first.objects!, trial.name === undefined)),
      ...later.flatMap((another) => problemsOf(`as ${another.product} ${another.version}, after an update`, synthesise(another, sample), first.objects!, true)),
    ];
  }

  private constructor() {}
}

/** The result of a synthesis. */
interface Synthesis {
  readonly objects?: any[];
  readonly error?: string;
}

function synthesise(engine: Engine, { name = NAME, namespace = NAMESPACE, props }: TrialProps): Synthesis {
  const app = new App();
  const chart = new Chart(app, 'conformance', { namespace });
  // the trials include risky props, such as one member
  WARNING_IDS.forEach((id) => Warnings.of(app).acknowledge(id));
  try {
    new TrialCluster(chart, name, engine, props);
    return { objects: app.charts.flatMap((one) => one.toJson()) };
  } catch (error) {
    return { error: types.isNativeError(error) ? error.message : String(error) };
  }
}

/** Returns the problems of one synthesis. A validation error isn't a problem. `keepsNames`: whether the cluster is an update of the sample. */
function problemsOf(description: string, { objects, error }: Synthesis, sample: any[], keepsNames: boolean): string[] {
  if (objects === undefined) {
    return VALIDATION_ERROR.test(error!) ? [] : [`${description}: it throws an error without cluster.fail(): ${error}`];
  }
  return [
    ...brokenReferences(objects),
    ...(keepsNames ? replaced(sample, objects) : []),
  ].map((finding) => `${description}: ${finding}`);
}

/** The same props must give the same bytes. Otherwise every synthesis would cause an update. */
function differences(...results: Synthesis[]): string[] {
  const [first, second] = results.map(({ objects }) => JSON.stringify(objects));
  return first === second ? [] : ['two syntheses of the same cluster differ: each would cause an update, so use no random values and no timestamps'];
}

/** Returns the objects that an update would replace, or whose update Kubernetes would reject. */
function replaced(before: any[], after: any[]): string[] {
  const now = new Map(after.map((object) => [nameOf(object), object]));
  return before.flatMap((object) => {
    const other = now.get(nameOf(object));
    if (other === undefined) {
      // the Service of a member is removed with it
      return object.spec?.selector?.[POD_NAME_LABEL] ? [] : [`there is no ${nameOf(object)} any more: names mustn't depend on anything but the cluster's`];
    }
    return keepsFixedFields(object, other) ? []
      : [`${nameOf(object)} has another selector, another Service or other claims, which Kubernetes refuses`];
  });
}

/** Returns the kind and the name, without the digest of the content. */
function nameOf({ kind, metadata }: any): string {
  return `${kind} ${metadata.name.replace(/-[0-9a-f]{10}$/, '')}`;
}

/** Also compares the selectors that could change: pods would lose their Service or budget. A Job gets a new name. */
function keepsFixedFields(before: any, after: any): boolean {
  const fields = ['spec.selector', ...immutableFields(before).filter((field) => field.startsWith('spec.'))];
  return before.kind === 'Job' || !fields.some((field) => differs(before, after, field));
}
