import { KubeObject, ObjectSet } from '../../../analysis/objects';
import type { LabelSet } from '../../../analysis/reachability';
import {
  Process, Session, Source, WORKLOAD_RESOURCES, checkVolumes, jobOfTask, labelsOfPods, labelsOfTask, podOfTask,
  sourceOf, taskName, namespaceCalled,
} from '../../cluster';
import { NAMESPACE_NAME, NETWORK_POLICY, PLUGIN_POLICIES, namespacesOfServers, policiesOfTask } from './policies';

const RESOURCES = [
  ...WORKLOAD_RESOURCES, 'ReplicaSet.apps', 'Service', 'PodDisruptionBudget.policy', 'PersistentVolumeClaim',
  NETWORK_POLICY,
];

/** The objects of a task. */
export interface TaskObjects {
  readonly job: KubeObject;
  readonly policies: KubeObject[];
}

/** What the cluster has of an app, from which its tasks are derived. */
export class Plan {
  public static async read(session: Session, name: string, warn: (line: string) => void): Promise<Plan> {
    const { cluster, namespace } = session;
    const optional = (resources: string[], where: string, lost: string): Promise<KubeObject[]> =>
      cluster.list(resources, where).catch(({ message }) => {
        warn(`warning: the pod may not reach ${lost}: ${message}`);
        return [];
      });
    const [objects, ofPlugins, namespaceLabels] = await Promise.all([
      cluster.list(RESOURCES, namespace).then((all) => new ObjectSet(all)),
      optional(PLUGIN_POLICIES, namespace, 'what the policies of the network plugin allow the app'),
      labelsOfNamespace(session),
    ]);
    const source = sourceOf(name, namespace, objects);
    const own = objects.ofType('NetworkPolicy');
    const others = await Promise.all(namespacesOfServers(labelsOfPods(source.version), namespace, own)
      .map((other) => optional([NETWORK_POLICY], other, `the app's servers in the namespace ${other}`)));
    return new Plan(source, objects, [...own, ...ofPlugins, ...others.flat()], namespaceLabels);
  }

  constructor(
    public readonly source: Source,
    private readonly objects: ObjectSet,
    private readonly policies: KubeObject[],
    private readonly namespaceLabels: LabelSet,
  ) {}

  /** Returns the objects of a new task, which Kubernetes ends after `seconds`. */
  public objectsFor(process: Process, seconds: number): TaskObjects {
    const { source, objects, namespaceLabels } = this;
    const namespace = source.workload.metadata.namespace!;
    const pod = podOfTask(source, process);
    checkVolumes(source, pod.spec, objects);
    const app = labelsOfPods(source.version);
    const task = labelsOfTask(taskName(source.name), app, objects);
    return {
      job: jobOfTask(namespace, task, pod, seconds),
      policies: policiesOfTask({ app, task, namespace, namespaceLabels }, this.policies),
    };
  }
}

/** A custom role may lack the right to read its namespace. Most policies select it by its name. */
async function labelsOfNamespace({ cluster, namespace }: Session): Promise<LabelSet> {
  const { objects: [found] } = await cluster.findPermitted([namespaceCalled(namespace)]);
  return { ...found?.metadata.labels, [NAMESPACE_NAME]: namespace };
}
