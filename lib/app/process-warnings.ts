import type { k8s } from 'cdk8s-plus-28';
import { Check, quote } from '../core';
import type { ContainerOptions } from '../pod';

/** The options that set the largest heap of the JVM, Node.js and Go. Node.js counts in MiB. */
const HEAP = /(?<![\w-])(?:-Xmx(\d+)([kmg]?)|--max[-_]old[-_]space[-_]size=(\d+)|GOMEMLIMIT=(\d+)(?:([KMG])iB|B)?)(?!\S)/gi;
const UNITS = ['', 'k', 'm', 'g'];
/** Variables and options whose value is the address or the port that a server listens on. */
const LISTENS = new RegExp('^(?:PORT|HTTP_PORT|SERVER_PORT|ASPNETCORE_HTTP_PORTS|ASPNETCORE_URLS|BIND|BIND_ADDR(?:ESS)?'
  + '|LISTEN|LISTEN_ADDR(?:ESS)?|SERVER_ADDRESS|--port|--bind|--listen|--listen-addr(?:ess)?'
  + '|-[-D]server\\.(?:port|address)|--urls|runserver|-[bS](?==.*:\\d+$))='
  + '(?:(?:https?|tcp)://)?(?:(\\D[^:]*|[\\d.]{7,}|\\[.*\\])?(?::|$))?(\\d+)?$');
/** The same for an address without a port. With another value than a loopback address, they may name another server. */
const HOST = /^(?:HOST|HTTP_HOST|SERVER_HOST|UVICORN_HOST|FLASK_RUN_HOST|--host|--hostname|--address|--binding|-b)=(.*?)(?::\d+)?$/;
const LOOPBACK = /^(localhost|127\.[\d.]+|\[::1\])$/;
/** Servers that listen on 127.0.0.1 unless a setting names a host. */
const LOCAL_BY_DEFAULT = /^(?:\S*python[\d.]* -m |\S*\/)?(uvicorn|flask(?= .*\brun\b))(?= )/;
const NAMES_HOST = /^((UVICORN|FLASK_RUN)_HOST=|--(host|uds|fd)\b|-h)/;
/** Words that only a shell interprets. `${NAME}` may be meant for Flux or the program. */
const SHELL_SYNTAX = /^(&&|\|\||2>&1|(--[\w-]+=)?([\d.]*:)?\$[A-Z_][A-Z\d_]+)$/;
/** Programs that are a shell, or may pass their arguments to one. */
const MAY_BE_SHELL = /sh$|entrypoint|envsubst$|watch$/;

/** Warns of a command and of variables with which a container doesn't start, or is killed. */
export function warnOfProcess(check: Check, container: ContainerOptions, shared: k8s.EnvVar[] = []): void {
  const { name, command = [], command: [program = ''] = [], args = [], resources: { memory } } = container;
  check.that(!/^[^\s/]+\s|\s--?\w/.test(program),
    `the container '${name}' runs a program called ${quote(program)}, because no shell splits a command: `
    + 'give each word as an element of its own, or begin with \'sh\', \'-c\'');
  const words = command.length === 0 ? [] : [...command, ...args];
  const syntax = words.some((word) => MAY_BE_SHELL.test(word)) ? undefined : words.find((word) => SHELL_SYNTAX.test(word));
  check.should(syntax === undefined, 'command-without-shell',
    `the container '${name}' gets ${quote(syntax)} literally, because no shell runs its command: `
    + 'write $(NAME) for a variable, or give \'sh\', \'-c\' and a script');
  for (const [option, java, javaUnit, node, go, goUnit] of settingsOf(container, shared).join(' ').matchAll(HEAP)) {
    const unit = node === undefined ? javaUnit ?? goUnit ?? '' : 'm';
    const bytes = Number(java ?? node ?? go) * 1024 ** UNITS.indexOf(unit.toLowerCase());
    check.should(bytes <= memory.toKibibytes() * 1024, 'heap-above-memory-limit',
      `the container '${name}' has ${option}, but resources.memory is ${quote(memory)}, so it is killed before its heap `
      + 'is full: raise resources.memory above the heap');
  }
}

/** Warns if the settings of a web app name another port than its props, or an address that only its pod reaches. */
export function warnOfListener(check: Check, container: ContainerOptions, shared: k8s.EnvVar[]): void {
  const ports = (container.ports ?? []).map(({ port }) => port);
  // a sidecar may forward requests to any address and port
  const settings = ports.length === 0 || container.sidecarPorts?.length ? [] : settingsOf(container, shared);
  const { command = [], args = [], envFrom = [] } = container;
  const isKnown = settings.length > 0 && envFrom.length === 0;
  const server = isKnown ? LOCAL_BY_DEFAULT.exec([...command, ...args].join(' '))?.[1] : undefined;
  check.should(server === undefined || settings.some((setting) => NAMES_HOST.test(setting)), 'listens-elsewhere',
    `${server} listens on 127.0.0.1 by default, but probes and requests go to the address of the pod: add --host 0.0.0.0`);
  for (const setting of settings) {
    const [, address = '', port] = LISTENS.exec(setting) ?? [];
    check.should(port === undefined || ports.includes(Number(port)), 'listens-elsewhere',
      `it has ${setting}, but probes and requests go to port ${ports[0]}: set port to ${port}, or correct the setting`);
    check.should(!LOOPBACK.test(HOST.exec(setting)?.[1] ?? address), 'listens-elsewhere',
      `it has ${setting}, but probes and requests go to the address of the pod: listen on 0.0.0.0`);
  }
}

/** Returns the variables as `NAME=value`, and the words of the command with options as `--name=value`. */
function settingsOf({ env = [], command = [], args = [] }: ContainerOptions, shared: k8s.EnvVar[]): string[] {
  const words = [...command, ...args].flatMap((word, i, all) => all[i - 1] === '-c' ? lastCommandOf(word) : word);
  return [
    ...[...shared, ...env].flatMap(({ name, value }) => value === undefined ? [] : `${name}=${value}`),
    ...words.map((word, i) => /^(--[\w.-]+|-[bS]|runserver)$/.test(word) && /^[^-]/.test(words[i + 1] ?? '') ? `${word}=${words[i + 1]}` : word),
  ];
}

/** Returns the words of a script's last command, which is the server. Those before it may be clients of other servers. */
function lastCommandOf(script: string): string[] {
  return script.trim().split(/&&|;|(?<!\\)\n/).pop()!.split(/[\s\\'"]+/).filter((word) => word !== '');
}
