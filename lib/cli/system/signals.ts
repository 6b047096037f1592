import { Invocation, secondsOf } from '../terminal';

/** The signals that stop a command. */
export const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** The reason of an abort by a signal. */
export class Interruption extends Error {
  constructor(public readonly signal: string) {
    super(`stopped by ${signal}`);
  }
}

/** Aborts the signal at the time limit, or at one of SIGNALS. */
export function untilStopped<T>(invocation: Invocation, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const { options } = invocation;
  return untilInterrupted(invocation, (controller) => {
    const stop = (): void => controller.abort(new Error(`stopped by --timeout after ${options.timeout}`));
    const timer = setTimeout(stop, secondsOf(options, 'timeout') * 1000);
    return work(controller.signal).finally(() => clearTimeout(timer));
  });
}

/** Aborts the controller at one of SIGNALS. */
export async function untilInterrupted<T>(
  { warn }: Pick<Invocation, 'warn'>, work: (controller: AbortController) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const interrupt = (name: string): void => {
    controller.abort(new Interruption(name));
    warn(`${name}: the command ends after its clean-up`);
  };
  // a closed terminal or pipe must not end the clean-up
  const ignore = (): void => {};
  process.stderr.on('error', ignore);
  SIGNALS.forEach((name) => process.on(name, interrupt));
  try {
    return await work(controller);
  } finally {
    SIGNALS.forEach((name) => process.off(name, interrupt));
    process.stderr.off('error', ignore);
  }
}
