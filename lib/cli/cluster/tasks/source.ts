import { KubeObject, ObjectSet, isOfMembers, podSpecOf } from '../../../analysis/objects';
import { constructName, gatesOf, newestOf } from '../../progress/diagnosis';
import { InputError } from '../../terminal';
import { isProgram, workloadsCalled } from '../workloads';

const REVISION = 'deployment.kubernetes.io/revision';

/** The workload that a task is like. */
export interface Source {
  readonly name: string;
  readonly workload: KubeObject;
  /** The workload, or the ReplicaSet of the version that serves. */
  readonly version: KubeObject;
  /** Why that isn't simply the version of the last apply, or may not work. */
  readonly remark?: string;
}

/** Returns the version of an app or a job that is in use now. */
export function sourceOf(given: string, namespace: string, objects: ObjectSet): Source {
  const all = workloadsCalled(given, namespace, objects);
  const workload = all[0].kind === 'Job' ? currentJob(all, objects) : all[0];
  if (!isProgram(workload)) {
    const solution = isOfMembers(workload) ? `use cdk8s-patterns shell ${given}` : 'name one of your apps or jobs';
    throw new InputError(`NAME must be an app or a job, got '${given}', `
      + `which runs a program of this library: ${solution}`);
  }
  const name = constructName(workload);
  if (workload.kind !== 'Deployment') {
    return { name, workload, version: workload };
  }
  // a newer version may be broken, or may still wait for its migration
  const [serving] = objects.ofType('ReplicaSet')
    .filter(({ metadata }) => metadata.ownerReferences?.[0].uid === workload.metadata.uid)
    .filter(({ status }) => status?.readyReplicas > 0)
    .sort((a, b) => revisionOf(b) - revisionOf(a));
  if (serving === undefined) {
    const remark = `${name} has no ready pod, so this is its newest version, whose migration may not have run`;
    return { name, workload, version: workload, remark: gatesIn(workload).length > 0 ? remark : undefined };
  }
  const remark = `the newest version of ${name} has no ready pod, so this is the version that serves`;
  return { name, workload, version: serving, remark: revisionOf(serving) < revisionOf(workload) ? remark : undefined };
}

/** After a rollback, the apps wait for an older Job than the newest. */
function currentJob(jobs: KubeObject[], objects: ObjectSet): KubeObject {
  const awaited = objects.ofType('Deployment', 'StatefulSet').flatMap(gatesIn);
  return jobs.find(({ metadata }) => awaited.includes(metadata.name)) ?? newestOf(jobs)!;
}

const gatesIn = (workload: KubeObject): string[] => gatesOf(podSpecOf(workload)).map(({ key }) => key);

const revisionOf = ({ metadata }: KubeObject): number => Number(metadata.annotations?.[REVISION] ?? 0);
