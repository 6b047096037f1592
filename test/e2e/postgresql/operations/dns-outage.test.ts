// @engines postgresql-18
// @needs readme postgresql-17
import { SETTLED_SECONDS } from '../../helpers/time-budgets';
import { sleep } from '../../helpers/cluster';
import { memberName, restore, rolled, settled, switchOver } from '../../helpers/engine';
import { deleteByForce } from '../../helpers/faults';
import { scenario } from '../../helpers/scenario';
import { applyShop } from '../../helpers/shop';
import { underLoad } from '../../helpers/under-load';
import { runOperation } from '../../helpers/operation';

/** Length of the DNS outage, and its time before the fault. */
const AWAY_SECONDS = 40;
const BEFORE_SECONDS = 10;
/** The DNS outage, and a failover. */
const BUDGET = { expected: AWAY_SECONDS + 5, budget: AWAY_SECONDS + 60 };

const PRIMARY = memberName(0);

/** Blocks DNS for the members, by removing it from their policy's egress rules. */
function withoutDns(object: any): void {
  if (object.kind !== 'NetworkPolicy' || object.metadata.name !== 'orders') return;
  object.spec.egress = object.spec.egress.filter((rule: any) => !rule.ports?.some((port: any) => port.port === 53));
}

const RESOLVERS: { [name: string]: object[] | undefined } = {
  'default resolver options': undefined,
  'a resolver timeout of one second': [{ name: 'timeout', value: '1' }],
};

describe('DNS outage', () => {
  const ledger = underLoad({ after: restore });

  for (const [name, options] of Object.entries(RESOLVERS)) {
    const resolver = (object: any): void => {
      if (options && object.kind === 'StatefulSet') object.spec.template.spec.dnsConfig = { options };
    };

    scenario(`failover completes after DNS works again, with ${name}`, async () => {
      await applyShop({ change: resolver });
      await rolled();
      await switchOver(PRIMARY);
      await runOperation(ledger(), `DNS outage, and the primary force-deleted, ${name}`, BUDGET, async () => {
        await applyShop({
          change: (object) => {
            resolver(object);
            withoutDns(object);
          },
        });
        await sleep(BEFORE_SECONDS);
        await deleteByForce(PRIMARY);
        await sleep(AWAY_SECONDS - BEFORE_SECONDS);
        await applyShop({ change: resolver });
        const back = Date.now();
        await settled(3, SETTLED_SECONDS);
        const all = (Date.now() - back) / 1000;
        const first = ((await ledger().resumed())! - back) / 1000;
        return `DNS back after ${AWAY_SECONDS} s, the first row ${first.toFixed(1)} s later and all members healthy ${all.toFixed(0)} s later`;
      });
    });
  }
});
