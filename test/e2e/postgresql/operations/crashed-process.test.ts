// @engines postgresql-18
// @needs readme postgresql-17
import { waitFor } from '../../helpers/cluster';
import { engine, settled } from '../../helpers/engine';
import { runOperation } from '../../helpers/operation';
import { PodSignaller } from '../../helpers/pod-signaller';
import { scenario } from '../../helpers/scenario';
import { CATCHES_UP } from '../../helpers/time-budgets';
import { underLoad } from '../../helpers/under-load';

describe('a crash of one process of the primary', () => {
  const ledger = underLoad({});

  scenario('causes a failover, however fast the server would recover', () =>
    runOperation(ledger(), 'the WAL writer killed', engine.pauses.crash, async () => {
      const { primary } = await settled();
      const signaller = await PodSignaller.prepare([primary]);
      await signaller.send([primary], { word: 'walwriter' }).finally(() => signaller.remove());
      return waitFor('another primary', CATCHES_UP.budget, async () => {
        const { name } = (await settled()).primary.metadata;
        return name !== primary.metadata.name && `primary ${primary.metadata.name}, then ${name}`;
      });
    }));
});
