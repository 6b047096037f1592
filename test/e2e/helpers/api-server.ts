import { tellCluster, withFeatures } from './cluster-program';

export const [canStopApiServer, NO_API_STOP] = withFeatures('api-server');

/** Runs `body` while the API server is down. `body` can't use it either. */
export async function whileApiServerIsDown(body: () => Promise<void>): Promise<void> {
  await tellCluster('stop-api-server');
  try {
    await body();
  } finally {
    await tellCluster('start-api-server');
  }
}
