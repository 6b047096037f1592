import { componentOf } from '../../updates';
import type { ContainerContext } from '../pods/pod-state';
import { isMain, literal, setProp } from '../solutions';
import type { LogReading } from './hints';

const ANNOUNCEMENT = /listen|serving|running (on|at)|started (on|at)|(development |starting )server (at|on)|ready on|bound to|\bLocal:|Server \(http/i;
const ADDRESS = /(localhost|\[[\da-f:]*\]|\d+(?:\.\d+){3}|\*|(?<=[\s"=]))(?::|,? ?port(?:\(s\))?:? )(\d{2,5})\b/i;
const LOOPBACK = /localhost|127\.0\.0\.1|\[::1\]/;

/** Explains a closed port by the addresses that a program has announced in its log. */
export function listenerHints(context: ContainerContext, lines: string[], port: number): Omit<LogReading, 'lines'> | undefined {
  const listeners = lines.filter((line) => ANNOUNCEMENT.test(line)).flatMap((line) => {
    const match = ADDRESS.exec(line.slice(line.search(ANNOUNCEMENT))) ?? /()\bon (\d{2,5})$/.exec(line);
    return match ? [{ line, host: match[1], port: Number(match[2]) }] : [];
  });
  const same = listeners.filter((listener) => listener.port === port);
  if (same.length > 0) {
    return same.every(({ host }) => LOOPBACK.test(host)) ? { evidence: [same[0].line], solutions: [allAddresses(context)] } : undefined;
  }
  // a port on the loopback address is for the app itself, but many servers print `localhost` for all addresses
  const other = listeners.find(({ host }) => !LOOPBACK.test(host)) ?? listeners.find(({ host }) => host === 'localhost');
  if (other === undefined) {
    return undefined;
  }
  const advice = `use the port ${other.port}, on which the app listens`;
  const isWeb = isMain(context) && componentOf(context.workload) === 'web';
  const solution = isWeb ? setProp(context, 'port', String(other.port), advice) : { prop: 'ports', advice };
  return { evidence: [other.line], solutions: [{ ...solution, isGuess: true }] };
}

function allAddresses(context: ContainerContext): LogReading['solutions'][0] {
  const advice = 'the app listens only on localhost: let it listen on 0.0.0.0';
  const prop = ['args', 'command'].find((field) => context.container[field]?.some((word: string) => LOOPBACK.test(word)));
  if (prop !== undefined) {
    return { prop, advice: `${advice}, in ${prop}`, isGuess: true };
  }
  const variable = context.container.env?.find(({ value = '' }) => /^(localhost|127\.0\.0\.1)(:\d+)?$/.test(value));
  const code = `{ ${literal(variable?.name ?? 'HOST')}: ${literal(variable?.value.replace(LOOPBACK, '0.0.0.0') ?? '0.0.0.0')} }`;
  return { ...setProp(context, 'env', code, `${advice}, with the variable or argument that it reads`), isGuess: true };
}
