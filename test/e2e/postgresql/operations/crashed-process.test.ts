import { waitFor } from '../../cluster';
import { engine, settled } from '../../engine';
import { runOperation } from '../../operation';
import { PodSignaller } from '../../pod-signaller';
import { scenario } from '../../scenario';
import { CATCHES_UP } from '../../time-budgets';
import { underLoad } from '../../under-load';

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
