/** @jest-environment node */
import { runs } from '../../sweep';
import { folderWith } from '../invoke';
import { play } from './play';
import { SimulatedWorld } from './simulated-world';

/** `SEQUENCES=10000` runs more, and `SEQUENCES=1 SEED=7` only the sequence 7. */
const SEQUENCES = Number(process.env.SEQUENCES ?? runs(60));
const FIRST = Number(process.env.SEED ?? 0) * SEQUENCES;
const HOUR_MS = 3_600_000;

let mockWorld: SimulatedWorld;
jest.mock('../../../lib/cli/process', () =>
  ({ run: async (_: string, args: string[], { input }: any) => mockWorld.call(args, input) }));

test('no sequence of deploys harms another source, loses data, or starts an unwanted version', async () => {
  const folder = folderWith({});
  const verdicts = new Set<string>();
  for (let seed = FIRST; seed < FIRST + SEQUENCES; seed += 1) {
    mockWorld = new SimulatedWorld();
    const { trace, violations, log } = await play(seed, mockWorld, folder);
    if (violations.length > 0) throw new Error(`sequence ${seed}: ${violations.join('; ')}\n${log}`);
    trace.forEach(({ verdict }) => verdicts.add(verdict));
  }

  // a command that refuses everything would break no rule
  const expected = ['0 Deployed', '1 Failed, and rolled back', '1 Failed, and not rolled back', 'killed'];
  expect([...verdicts]).toEqual(expect.arrayContaining(SEQUENCES >= 60 ? expected : []));
}, HOUR_MS);
