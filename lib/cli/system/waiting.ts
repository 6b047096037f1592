import timers from 'timers/promises';

/** Returns a value when it holds. An error, undefined, null and false count as "not yet". */
export type Condition<T> = () => Promise<T | undefined | null | false>;

/** Sleeping and polling that end with the reason of a signal as soon as it is aborted. */
export class Waiting {
  public constructor(private readonly pollMs: number, private readonly signal?: AbortSignal) {}

  public async sleep(seconds: number): Promise<void> {
    const { signal } = this;
    await timers.setTimeout(seconds * 1000, undefined, { signal }).catch(() => signal!.throwIfAborted());
  }

  /** Polls until the condition returns a value, and returns it. The error of a timeout has the last error of the condition. */
  public async until<T>(what: string, seconds: number, condition: Condition<T>): Promise<T> {
    const end = Date.now() + seconds * 1000;
    let last = 'the condition was false';
    for (;;) {
      const started = Date.now();
      try {
        const result = await condition();
        if (result !== undefined && result !== null && result !== false) {
          return result;
        }
      } catch (error) {
        last = (error as Error).message;
      }
      if (Date.now() > end) {
        throw new Error(`waited ${seconds} s for ${what}: ${last}`);
      }
      // a slow condition is polled less often, to spare a busy machine
      await this.sleep(Math.max(this.pollMs, Date.now() - started) / 1000);
    }
  }
}
