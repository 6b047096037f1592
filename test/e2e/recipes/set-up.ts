import { kubectl } from '../helpers/cluster';

/** Each scenario creates its namespaces. */
export default async function setUp(): Promise<void> {
  await kubectl(['version']); // fails fast if there is no cluster
}
