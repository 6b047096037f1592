import { get, kubectl, list, waitFor } from '../helpers/cluster';
import { SETTLED_SECONDS } from '../helpers/time-budgets';

/** Waits until the claims of a workload have these capacities, in the order of their names. */
export const waitForCapacities = (workload: string, ...sizes: string[]): Promise<true> =>
  waitFor(`claims of ${sizes.join(', ')}`, SETTLED_SECONDS, async () => {
    const claims = await list('persistentvolumeclaims', `app.kubernetes.io/instance=${workload}`);
    const found = claims.map(({ status }) => status.capacity?.storage);
    if (found.join() !== sizes.join()) throw new Error(`they have ${found.join(', ')}`);
    return true;
  });

export const whyOf = async (workload: string): Promise<string | undefined> =>
  (await get(`statefulset/${workload}`)).metadata.annotations?.['cdk8s-patterns/why'];

/** Waits until the annotation `why` matches, and an Event has the reason. Returns the annotation. */
export const waitForProblem = (workload: string, reason: string, message: RegExp): Promise<string> =>
  waitFor(`the problem ${reason}`, SETTLED_SECONDS, async () => {
    const why = await whyOf(workload) ?? '';
    if (!message.test(why)) throw new Error(`the annotation is: ${why}`);
    return (await kubectl(['events', '--for', `statefulset/${workload}`])).includes(reason) && why;
  });

export const waitForNoProblem = (workload: string): Promise<true> => waitFor('no problem', SETTLED_SECONDS, async () => {
  const why = await whyOf(workload);
  if (why !== undefined) throw new Error(why);
  return true;
});
