import { list, sleep } from './cluster';

/** The pods behind a Service that are ready. */
export async function readyEndpoints(service: string): Promise<string[]> {
  const slices = await list('endpointslices', `kubernetes.io/service-name=${service}`) as any[];
  return slices.flatMap((slice) => slice.endpoints ?? []).filter((e) => e.conditions?.ready !== false).map((e) => e.targetRef?.name as string).sort();
}

const POLL_SECONDS = 0.5;

/** Samples the ready endpoints of a Service while `body` runs. */
export async function whileSampling(service: string, body: () => Promise<void>): Promise<string[][]> {
  const samples: string[][] = [];
  let going = true;
  const watching = (async () => {
    while (going) {
      samples.push(await readyEndpoints(service));
      await sleep(POLL_SECONDS);
    }
  })();
  try {
    await body();
  } finally {
    going = false;
    await watching;
  }
  return samples;
}
