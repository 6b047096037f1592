import { Duration } from 'cdk8s';
import type { ApiObject, ApiObjectMetadata } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { IGNORE_HEALTH, Kube, emit, isPatched } from '../core/manifest';
import { patchedExemptions } from './exemptions';

/** So long that the CronJob doesn't run by itself. With `@every`, a run is due one interval after the last one. */
export const ON_DEMAND_INTERVAL = Duration.days(3650);

const SCHEDULE = {
  schedule: `@every ${ON_DEMAND_INTERVAL.toHours()}h`,
  // Kubernetes ignores a last run that is older than this deadline
  startingDeadlineSeconds: 2 * ON_DEMAND_INTERVAL.toSeconds(),
};

/** Returns the name of the CronJob that runs the Job of another CronJob on request. */
export function onDemandName(cronJob: string): string {
  return `${cronJob}-now`;
}

/**
 * Creates a copy of a CronJob that runs when its `status.lastScheduleTime` is moved back by `ON_DEMAND_INTERVAL`. So a
 * program can start this one Job without any permission on Jobs, which RBAC couldn't limit to a template.
 *
 * The copy has the patches of the original. They replace its own, which a loop over all CronJobs adds to both.
 */
export function emitOnDemand(scope: Construct, original: ApiObject, metadata: ApiObjectMetadata,
  spec: () => k8s.CronJobSpec): ApiObject {
  const name = onDemandName(original.name);
  // Argo CD would report a failed run until the next request, which may never come
  const identified = (other: ApiObjectMetadata) => ({ ...other, name, annotations: { ...other.annotations, ...IGNORE_HEALTH } });
  const copy: ApiObject = emit(scope, 'OnDemand', Kube.CronJob, {
    metadata: identified(metadata),
    props: () => ({ spec: { ...spec(), ...SCHEDULE } }),
    exemptions: patchedExemptions,
    afterPatches: (own) => {
      if (isPatched(copy) && !isPatched(original)) {
        return own;
      }
      const manifest = original.toJson();
      return { ...manifest, metadata: identified(manifest.metadata), spec: { ...manifest.spec, ...SCHEDULE } };
    },
  });
  return copy;
}
