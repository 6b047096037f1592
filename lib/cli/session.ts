import { InputError, Invocation } from './command';
import { Kubectl } from './kubectl';
import { KubectlCall, run } from './prove/process';

type Options = Invocation['options'];

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'];
const UNITS: { [unit: string]: number } = { s: 1, m: 60, h: 3600 };
/** A restore can take days. The timers of Node.js end at 596 hours. */
const MAX_HOURS = 500;

/** Returns the value of an option such as `--timeout 10m`. */
export function secondsOf(options: Options, name: string, maxHours = MAX_HOURS): number {
  const [, amount, unit] = /^(\d+)([smh])$/.exec(options[name]) ?? [];
  const seconds = Number(amount) * UNITS[unit];
  if (!(seconds > 0 && seconds <= maxHours * UNITS.h)) {
    throw new InputError(`--${name} must be a time from 1s to ${maxHours}h, got '${options[name]}': use one such as 90s or 10m`);
  }
  return seconds;
}

/** Pins the context, so that `kubectl config use-context` in another terminal can't redirect a running command. */
export function pinnedKubectl({ options, warn }: Invocation): Kubectl {
  const context = options.context ?? new Kubectl(options).run(['config', 'view', '--output=jsonpath={.current-context}']).trim();
  warn(`using the context '${context}'`);
  return new Kubectl({ ...options, context });
}

/** Returns a function that runs kubectl in a namespace of the pinned context. */
export function connect(invocation: Invocation, namespace: string): KubectlCall {
  const { program, flags } = pinnedKubectl(invocation);
  return async (args, runOptions) => {
    const { code, stdout, stderr } = await run(program, [...flags, `--namespace=${namespace}`, ...args], { ...runOptions, detached: process.platform !== 'win32' })
      .catch((error) => ({ code: -1, stdout: '', stderr: error.message as string }));
    if (code !== 0) {
      throw new InputError(`kubectl ${args[0]} failed: ${stderr.trim().split('\n').slice(-2).join(' ') || 'no response'}`);
    }
    return stdout;
  };
}

/** Aborts the signal at the time limit, or at one of SIGNALS. */
export function untilStopped<T>(invocation: Invocation, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const { options } = invocation;
  return untilInterrupted(invocation, (controller) => {
    const timer = setTimeout(() => controller.abort(new Error(`stopped by --timeout after ${options.timeout}`)), secondsOf(options, 'timeout') * 1000);
    return work(controller.signal).finally(() => clearTimeout(timer));
  });
}

/** Aborts the controller at one of SIGNALS. */
export async function untilInterrupted<T>({ warn }: Invocation, work: (controller: AbortController) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  const interrupt = (name: string) => {
    controller.abort(new Error(`stopped by ${name}`));
    warn(`${name}: the command ends after its clean-up`);
  };
  // a closed terminal or pipe must not end the clean-up
  const ignore = () => {};
  process.stderr.on('error', ignore);
  SIGNALS.forEach((name) => process.on(name, interrupt));
  try {
    return await work(controller);
  } finally {
    SIGNALS.forEach((name) => process.off(name, interrupt));
    process.stderr.off('error', ignore);
  }
}
