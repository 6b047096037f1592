import { RequestError } from '../cluster';
import { Waiting } from '../system';

/** An API server that restarts is back within this time. */
const OUTAGE_MS = 60_000;
const PAUSE_SECONDS = 2;
/** The answers that another attempt would get too. */
const FINAL = /\((Forbidden|Invalid|BadRequest)\)|is invalid|denied the request/;

/** Repeats a call while a request fails. Once a deploy has changed the cluster, one lost request must not end it. */
export async function withRetries<T>(call: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (let end: number | undefined; ;) {
    try {
      return await call();
    } catch (error) {
      end ??= Date.now() + OUTAGE_MS;
      const mayPass = error instanceof RequestError && !FINAL.test(error.message);
      if (!mayPass || Date.now() >= end) {
        throw error;
      }
      await new Waiting(0, signal).sleep(PAUSE_SECONDS);
    }
  }
}
