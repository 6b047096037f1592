import type { KubeObject } from '../../../analysis/objects';
import type { ClusterView } from './cluster-view';
import type { Diagnosis } from './diagnosis';
import { diagnosePod } from './pods/diagnose-pod';

/** Diagnoses a pod that is itself in the manifests. */
export function diagnoseBarePod(view: ClusterView, pod: KubeObject): Diagnosis[] {
  const { metadata: { name }, status: { phase } } = pod;
  const found = phase === 'Succeeded' ? [] : diagnosePod({ view, workload: pod, pod });
  const failure: Diagnosis = { state: 'failed', cause: 'job-failed', message: `the Pod ${name} has failed` };
  return phase === 'Failed' ? [failure, ...found] : found;
}
