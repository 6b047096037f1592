// Compares the port of a probe with the addresses that the app announces.
import type { Solution } from '../diagnosis';
import { anyOf } from '../logs/log-lines';
import type { ContainerContext } from '../pods/pod-state';
import { adviseProp, literal, setPort, setProp } from '../solutions';
import { serverMeant } from './servers';
import { settingsIn } from './settings';

const ANNOUNCEMENT = anyOf(
  /listen|serving|running (on|at)|started (on|at)|(development |starting )server (at|on)|ready on|bound to/,
  /\bLocal:|Server \(http/,
);
const ADDRESS = /(localhost|\[[\da-f:]*\]|\d+(?:\.\d+){3}|\*|(?<=[\s"=]))(?::|,? ?port(?:\(s\))?[: =]+)(\d{2,5})\b/i;
const LOOPBACK = /localhost|127\.0\.0\.1|\[::1\]/;
/** A side port opens before the main one, and an error or a question announces nothing. */
const OTHER =
  /metrics|prometheus|debugger|dt_socket|pprof|jmx|\bssh\b|error|fail|denied|in use|is the server|make sure/i;

/** An address on which a program says that it listens. */
export interface Listener {
  readonly line: string;
  readonly host: string;
  readonly port: number;
}

/** Returns the address that a line announces. */
export function listenerIn(line: string): Listener | undefined {
  const match = ANNOUNCEMENT.test(line) && !OTHER.test(line.replace('uvicorn.error', ''))
    && ADDRESS.exec(line.slice(line.search(ANNOUNCEMENT)));
  return match ? { line, host: match[1], port: Number(match[2]) } : undefined;
}

/** Explains a closed port by the addresses that a program has announced in its log. */
export function checkListeners(
  context: ContainerContext, lines: string[], port: number,
): { readonly line: string; readonly solution: Solution } | undefined {
  const listeners = lines.flatMap((line) => listenerIn(line) ?? []);
  const same = listeners.filter((listener) => listener.port === port);
  if (same.length > 0) {
    const isLocal = same.every(({ host }) => LOOPBACK.test(host));
    return isLocal ? { line: same[0].line, solution: allAddresses(context) } : undefined;
  }
  const [main, ...further] = (context.container.ports ?? []).map(({ containerPort }: any) => containerPort);
  // a client also logs where its server listens
  const others = listeners.filter((one) => !further.includes(one.port) && !serverMeant(context, '', one.port));
  // a port on the loopback address is for the app itself, but many servers print `localhost` for all addresses
  const other = others.find(({ host }) => !LOOPBACK.test(host)) ?? others.find(({ host }) => host === 'localhost')
    ?? others.find(({ line }) => line.includes('http://'));
  if (other === undefined) {
    return undefined;
  }
  const local = /^(127|\[::1)/.test(other.host) ? ', and let it listen on 0.0.0.0' : '';
  const solution = other.port === main
    ? { prop: 'health', advice: `the app listens on ${main}, but the probe has the port ${port}: correct the probe` }
    : setPort(context, other.port, `use the port ${other.port}, on which the app listens${local}`);
  return { line: other.line, solution };
}

function allAddresses(context: ContainerContext): Solution {
  const advice = 'the app listens only on localhost: let it listen on 0.0.0.0';
  const setting = settingsIn(context).find(({ variable = 'BIND', value }) =>
    LOOPBACK.test(value) && /BIND|LISTEN|^((HTTP|SERVER|APP|WEB)_)?(HOST|ADDR)|_URLS$/i.test(variable));
  if (setting !== undefined && (setting.variable === undefined || setting.value.includes('@'))) {
    return adviseProp(context, setting.prop, `${advice}, in ${setting.source}`);
  }
  const { variable = '<VARIABLE>', value = 'localhost' } = setting ?? {};
  const code = `{ ${literal(variable)}: ${literal(value.replace(LOOPBACK, '0.0.0.0'))} }`;
  return setProp(context, 'env', code, `${advice}, with the variable or argument that it reads`);
}
