import { runs } from '../../sweep';
import { folderWith } from '../invoke';
import { play } from './play';
import { SimulatedWorld } from './simulated-world';

/** `SEQUENCES=10000` runs more, and `SEQUENCES=1 SEED=7` the sequence 7. */
const SEQUENCES = Number(process.env.SEQUENCES ?? runs(60));
const FIRST = Number(process.env.SEED ?? 0) * SEQUENCES;
/**
 * In these, version 0.2.0 deletes the Deployment of another subfolder, starts an old image on converted data, and rolls
 * back past a cancelled run. A change of the generator gives them other steps.
 */
const KNOWN = [94, 222, 2326];
const TIMEOUT_MS = 600_000 + 1000 * SEQUENCES;

let mockWorld: SimulatedWorld;
jest.mock('../../../lib/cli/system/process', () =>
  ({ run: async (_: string, args: string[], { input }: any) => mockWorld.call(args, input) }));

test('no sequence of deploys harms another source, loses data, or starts an unwanted version', async () => {
  const folder = folderWith({});
  const verdicts = new Set<string>();
  for (const seed of [...Array.from({ length: SEQUENCES }, (_, i) => FIRST + i), ...KNOWN]) {
    mockWorld = new SimulatedWorld();
    const { trace, violations, log } = await play(seed, mockWorld, folder);
    if (violations.length > 0) throw new Error(`sequence ${seed}: ${violations.join('; ')}\n${log}`);
    trace.forEach(({ verdict }) => verdicts.add(verdict));
  }

  // a command that refuses everything would break no rule
  const expected = ['0 Deployed', '1 Failed, and rolled back', '1 Failed, and not rolled back', 'killed'];
  expect([...verdicts]).toEqual(expect.arrayContaining(SEQUENCES >= 60 ? expected : []));
}, TIMEOUT_MS);
