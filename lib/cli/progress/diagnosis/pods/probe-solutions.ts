// Solutions for the result of a probe. None replaces a probe with one that checks less of an app that speaks HTTP.
import { componentOf } from '../../../../analysis/objects';
import { addedContainer } from '../added-containers';
import { deadAddress } from '../checks/addresses';
import { listenerIn } from '../checks/listeners';
import { settingsIn } from '../checks/settings';
import type { Solution } from '../diagnosis';
import { isError } from '../logs/log-lines';
import type { LogReading } from '../logs/read-log';
import { guesses, isMain, literal, setProp } from '../solutions';
import { shownValue } from './further-evidence';
import type { ContainerContext } from './pod-state';

/** The paths of the default probes. */
export const DEFAULT_PATHS = ['/readyz', '/healthz'];
/** The result of a probe whose port is closed. */
export const REFUSED = /connection refused|failed to connect service/;
/** A startup probe that allows less is more likely too short than on the wrong port. */
const SHORT_SECONDS = 60;
const ABOUT_HOST = /(allowed|blocked|trusted|invalid|http)[_ ]?(host|domain)|host header/i;
const ABOUT_TLS =
  /malformed HTTP response "\\x15|HTTP request (was sent )?to (an )?HTTPS|TLS handshake error|HTTP_REQUEST/;

/** A failure of a probe. */
export interface ProbeResult {
  /** `startup`, `readiness` or `liveness`. */
  readonly kind: string;
  readonly probe: any;
  readonly port: number;
  /** The message of the kubelet. */
  readonly reported: string;
  readonly log: LogReading;
}

/** Returns the solutions for a failed probe: for its protocol, else from the log, else for its result. */
export function probeSolutions(context: ContainerContext, result: ProbeResult): Solution[] {
  if (addedContainer(context.container)) {
    return [];
  }
  const { reported, log } = result;
  const ofProtocol = wrongProtocol(context, result);
  if (ofProtocol.length > 0) {
    return ofProtocol;
  }
  const status = Number(/statuscode: (\d+)/.exec(reported)?.[1]);
  if (status < 500) {
    return rejectedRequest(context, result, status);
  }
  // an error in the log is a likelier cause than the probe, unless the probe's own timeout has caused it
  const hasError = log.lines.some((line) => isError(line) && !/broken ?pipe|Exception occ/i.test(line));
  if (log.solutions.length > 0 || hasError) {
    return log.solutions;
  }
  return guesses(REFUSED.test(reported) ? closedPort(context, result) : slowResponse(context, result));
}

/** Returns the line in which an app says why it has rejected a probe, if that reason fits the probe's result. */
export function rejectionIn(lines: string[], reported: string): string | undefined {
  return tlsRejectionIn(lines, reported) ?? tlsListenerIn(lines, reported) ?? hostRejectionIn(lines, reported);
}

/** Some servers with TLS close a plain connection without a message, but have announced HTTPS on its port. */
function tlsListenerIn(lines: string[], reported: string): string | undefined {
  const port = /Get "http:\/\/[^/]+:(\d+)\/.*(EOF|reset by peer)/.exec(reported)?.[1];
  return port && lines.find((line) => {
    const listener = listenerIn(line);
    return listener?.port === Number(port) && line.includes(`https://${listener.host}:${port}`);
  });
}

/** A port that expects TLS responds to plain HTTP with 400, or with no status. */
function tlsRejectionIn(lines: string[], reported: string): string | undefined {
  const fits = !REFUSED.test(reported) && !/statuscode: (?!400)/.test(reported);
  return lines.filter((line) => fits && ABOUT_TLS.test(line)).pop();
}

/** An app that only prints its allowed hosts rejects nothing. */
function hostRejectionIn(lines: string[], reported: string): string | undefined {
  const fits = /statuscode: (400|403|421)/.test(reported);
  const rejects = /block|invalid|disallow|untrusted|reject|denied|fail|error|\bnot\b/i;
  return lines.filter((line) => fits && ABOUT_HOST.test(line) && rejects.test(line)).pop();
}

function wrongProtocol(context: ContainerContext, result: ProbeResult): Solution[] {
  const { probe: { httpGet }, port, reported, log } = result;
  const isPlain = httpGet !== undefined && httpGet.scheme !== 'HTTPS';
  const ofPort = isMain(context) && componentOf(context.workload) === 'web' ? 'service.appProtocol' : 'ports';
  if (isPlain && /Get "https:/.test(reported)) {
    return [withHeader(context, result, 'X-Forwarded-Proto', 'https', 'avoid the redirect to HTTPS')];
  }
  const declareTls = [{ prop: ofPort, advice: `the port ${port} expects TLS: declare it as HTTPS in ${ofPort}` }];
  if (isPlain && tlsRejectionIn([reported, ...log.lines], reported) !== undefined) {
    return declareTls;
  }
  if (isPlain && tlsListenerIn(log.lines, reported) !== undefined) {
    return guesses(declareTls);
  }
  if (/HTTP response to HTTPS|not look like a TLS/.test(reported)) {
    return [{ prop: ofPort, advice: `the port ${port} is declared as HTTPS, but has no TLS: correct ${ofPort}` }];
  }
  return [];
}

function rejectedRequest(context: ContainerContext, result: ProbeResult, status: number): Solution[] {
  const { probe: { httpGet: { path = '', httpHeaders = [] } = {} }, log } = result;
  const hasHosts = settingsIn(context).some(({ variable = '' }) => ABOUT_HOST.test(variable));
  const hasHeader = httpHeaders.some(({ name }: any) => name.toLowerCase() === 'host');
  const host = withHeader(context, result, 'Host', '<host>',
    `send a host name that the app accepts${hasHeader ? '' : ', instead of the pod\'s address'}`);
  if (hostRejectionIn(log.lines, result.reported) !== undefined) {
    return [host];
  }
  if (status === 400 || status === 421) {
    const mayBeTls = status === 400 && !hasHosts && result.probe.httpGet?.scheme !== 'HTTPS';
    const advice = `${mayBeTls ? `unless the port ${result.port} expects TLS, ` : ''}${host.advice}`;
    return hasHeader && !hasHosts ? [] : guesses([{ ...host, advice }]);
  }
  if (![401, 403, 404, 405].includes(status)) {
    return log.solutions;
  }
  // only missing files explain a missing page
  const ofFiles =
    status === 401 ? [] : log.solutions.filter(({ prop = '' }) => /volumes|files|security|asBuilt/.test(prop));
  const isDefault = DEFAULT_PATHS.includes(path);
  const otherPath = setProbe(context, result, '/<path>', [],
    `${isDefault ? `${path} is only the default` : `unless the app should serve ${path}`}: `
    + 'name a path that responds with 200 without a login');
  if (ofFiles.length > 0) {
    return isDefault ? [...ofFiles, otherPath] : ofFiles;
  }
  return status === 403 && hasHosts && !hasHeader ? guesses([host, otherPath]) : [otherPath];
}

function closedPort(context: ContainerContext, { kind, probe }: ProbeResult): Solution[] {
  const known = deadAddress(context);
  if (known.length > 0 || kind !== 'startup' || !isMain(context)) {
    return known.slice(0, 1);
  }
  const allowed = `the startup probe allows ${probe.failureThreshold * probe.periodSeconds} s`;
  const longer = { prop: 'health', advice: `${allowed}: if the app needs longer, raise its failureThreshold` };
  const advice = 'unless the app was still starting, name its port, and let it listen on 0.0.0.0';
  const other = componentOf(context.workload) === 'web' ? [setProp(context, 'port', '<number>', advice)] : [];
  return probe.failureThreshold * probe.periodSeconds < SHORT_SECONDS ? [longer, ...other] : [...other, longer];
}

function slowResponse(context: ContainerContext, { kind, probe, reported }: ProbeResult): Solution[] {
  if (!/deadline exceeded|Timeout|timed out/.test(reported)) {
    return [];
  }
  const advice = `the ${kind} probe waits ${probe.timeoutSeconds} s: if a healthy app needs longer, raise its timeout`;
  return [...deadAddress(context), { prop: isMain(context) ? 'health' : `sidecars.${kind}`, advice }].slice(0, 1);
}

function withHeader(
  context: ContainerContext, result: ProbeResult, name: string, value: string, advice: string,
): Solution {
  return setProbe(context, result, undefined, [{ name, value }], advice);
}

/** Changes the path or adds headers, and keeps the other probe, the port and the other headers. */
function setProbe(
  context: ContainerContext, { kind, probe, port }: ProbeResult, path: string | undefined, added: any[], advice: string,
): Solution {
  const { name, ports, readinessProbe, livenessProbe } = context.container;
  const { path: failing, httpHeaders = [] } = probe.httpGet ?? {};
  const headers = [...new Map([...httpHeaders, ...added].map((header) => [header.name, shownValue(header)]))]
    .map((pair) => pair.map(literal).join(': '));
  const options = [
    ...port === ports?.[0].containerPort ? [] : [`port: ${port}`],
    ...headers.length > 0 ? [`headers: { ${headers.join(', ')} }`] : [],
  ];
  const args = (...paths: string[]): string =>
    [...paths.map(literal), ...options.length > 0 ? [`{ ${options.join(', ')} }`] : []].join(', ');
  const single = args(path ?? failing ?? '/<path>');
  if (!isMain(context)) {
    return setProp(context, 'sidecars', `[{ name: ${literal(name)}, ${kind}: Probe.http(${single}) }]`, advice);
  }
  const both: string[] = [readinessProbe, livenessProbe].map((one) => one?.httpGet?.path);
  const hasTwo = both.every(Boolean) && both.includes(failing) && !(path && both.join() === DEFAULT_PATHS.join());
  const changed = both.map((one) => one === failing ? path ?? one : one);
  return setProp(context, 'health', hasTwo ? `Health.http(${args(...changed)})` : `Health.single(${single})`, advice);
}
