import type { KubectlCall } from '../system';
import { Command, InputError, Invocation } from '../terminal';
import { KUBECTL_OPTIONS, Kubectl } from './kubectl';
import { ClusterReader } from './reader';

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

/** Returns a client that stays with one context. */
export async function pinnedKubectl({ options, warn }: Invocation): Promise<Kubectl> {
  const kubectl = new Kubectl(options, warn);
  if (options.context === undefined) {
    await kubectl.pin();
  } else {
    warn(`using the context '${options.context}'`);
  }
  return kubectl;
}

/** The options of commands that work in one namespace. */
export const NAMESPACE_OPTIONS: Command['options'] = {
  namespace: { value: 'NAME', short: 'n', description: 'The namespace, instead of the context\'s' },
  ...KUBECTL_OPTIONS,
};

/** A namespace of the pinned context. */
export interface Session {
  readonly kubectl: Kubectl;
  readonly cluster: ClusterReader;
  readonly namespace: string;
  readonly warn: Invocation['warn'];
}

/** Pins the context, and logs in. */
export async function openSession(invocation: Invocation): Promise<Session> {
  const kubectl = await pinnedKubectl(invocation);
  const namespace = invocation.options.namespace ?? await kubectl.defaultNamespace();
  return { kubectl, namespace, warn: invocation.warn, cluster: await ClusterReader.open(kubectl) };
}

/** Returns a function that runs kubectl in a namespace of the pinned context. */
export async function connect(invocation: Invocation, namespace: string): Promise<KubectlCall> {
  const kubectl = await pinnedKubectl(invocation);
  return (args, options) => kubectl.run([`--namespace=${namespace}`, ...args], { ...options, detached: process.platform !== 'win32' });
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
