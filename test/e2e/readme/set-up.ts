import { kubectl } from '../helpers/cluster';

/** The page's commands create everything themselves. */
export default async function setUp(): Promise<void> {
  await kubectl(['version']); // fails fast if there is no cluster
}
