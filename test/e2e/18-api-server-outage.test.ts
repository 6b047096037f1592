// @engines main
// @needs api-server
// @level(postgresql-18) round
import { API_OUTAGE_SECONDS, NO_PAUSE } from './helpers/time-budgets';
import { NO_API_STOP, canStopApiServer } from './helpers/api-server';
import { rowSummary } from './helpers/ledger';
import { gaps, print, scenarioIf } from './helpers/scenario';
import { watchSummary } from './helpers/watchers';
import { killWithoutApiServer, expectNoDisruption, expectBoundedPause, withoutApiServer } from './helpers/without-api-server';

describe('outage of the API server', () => {
  // for PostgreSQL, this is Patroni's failsafe_mode: the primary keeps its role as long as it reaches all members
  scenarioIf(canStopApiServer, NO_API_STOP, 'writes continue for two minutes, without a failover or a restart', async () => {
    const found = await withoutApiServer('API server down');
    const { gap, rows, seconds, changed, before, after, steppedDown } = found;
    print(18, `API server down for ${API_OUTAGE_SECONDS} s: writes through the Service ${gaps([gap.service], NO_PAUSE)}, by member names `
      + `${gaps([gap.members], NO_PAUSE)}, ${rowSummary(rows)}; primary ${before.primary.metadata.name}, then ${after.primary.metadata.name}, `
      + `${steppedDown ? 'the primary stepped down after the outage, ' : ''}pods replaced or restarted: ${changed.join(', ') || 'none'}; ${watchSummary(seconds)}`);
    expectNoDisruption(found);
  });

  for (const victim of ['a replica', 'the primary'] as const) {
    scenarioIf(canStopApiServer, NO_API_STOP, `no row is lost when ${victim} dies meanwhile, and writes continue at the latest after the outage`, async () => {
      const found = await killWithoutApiServer(victim);
      const { gap, rows, writable, streaming } = found;
      print(18, `${victim} died during the outage: longest pause of writes ${gap.service.toFixed(1)} s through the Service, ${gap.members.toFixed(1)} s by member `
        + `names; writable ${writable.toFixed(1)} s after the outage, all members stream after ${streaming.toFixed(0)} s; ${rowSummary(rows)}`);
      expectBoundedPause(found);
    });
  }
});
