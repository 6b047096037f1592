import { LIVE, worldAt } from './given';
import { sampleOf } from '../../sweep';

/**
 * Runs a command undisturbed. Then it starts from the same cluster for each of its calls, kills it after that call,
 * and repeats it. Returns the state after the undisturbed run, and the stops after which a repetition gave another.
 */
export async function repeatedAfterEachStop(command: () => Promise<unknown>, state: () => unknown, every = 1) {
  const world = worldAt(LIVE);
  const start = structuredClone([...world.cluster.objects]);
  world.begin();
  await command();
  const undisturbed = state();
  const stops = world.calls
    .map((verb, i, all) => `after ${verb} ${all.slice(0, i + 1).filter((one) => one === verb).length}`);
  const different: object[] = [];
  for (const kill of sampleOf(stops, every)) {
    world.cluster.objects.clear();
    structuredClone(start).forEach(([id, object]) => world.cluster.objects.set(id, object));
    world.begin({ kill });
    await command();
    world.begin();
    const result = await command();
    if (JSON.stringify(state()) !== JSON.stringify(undisturbed)) different.push({ kill, result, state: state() });
  }
  return { undisturbed, stops, different };
}
