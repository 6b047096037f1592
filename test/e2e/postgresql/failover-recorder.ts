import { KILLED_GAP } from '../helpers/time-budgets';
import { get, waitFor } from '../helpers/cluster';
import type { FailoverRecorder } from '../helpers/engine-under-test';
import { EventLog, firstLine } from './event-log';

/** Records the steps of a failover from Patroni's leader lock, labels, containers, the Service and the members' logs. */
export async function recorder(): Promise<FailoverRecorder> {
  const eventLog = await EventLog.open();
  return {
    moved: (since) => waitFor('another primary, or another container', KILLED_GAP.budget, async () => eventLog.first(since, /→ orders-/, 'Service')),
    result: async (since, old) => {
      await eventLog.complete();
      const winner = (await get('configmap/orders-leader')).metadata.annotations!.leader;
      const after = (moment?: number): number | undefined => (moment === undefined ? undefined : moment - since);
      const steps = {
        'container restarted': winner === old ? undefined : after(await firstLine(old, since)),
        'Patroni detects it': after(eventLog.first(since, /Failing over|received fast shutdown/, old)),
        'lock released': after(eventLog.first(since, /→/, 'lock')),
        'lock acquired': after(eventLog.first(since, /→ orders-/, 'lock')),
        'promoted': after(eventLog.first(since, /ready to accept connections/, winner)),
        'label updated': after(eventLog.first(since, /→ label (primary|master)/, winner)),
        'Service updated': after(eventLog.first(since, new RegExp(`→ .*${winner}`), 'Service')),
      };
      return { steps, winner, text: eventLog.text(since) };
    },
    close: () => eventLog.close(),
  };
}
