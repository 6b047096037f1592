// Finds the names in a line that can be looked up in the manifests.
import { posix } from 'path';
import { portOfScheme } from '../../../../analysis/objects';
import { anyOf } from './log-lines';

const PATH = new RegExp([
  /(?<=['"‘])(\/[\w.@+/ -]+?)\/?(?=\\?['"’])/,
  /(?<=^|[\s'"`‘(=[]|unix:|file:|sqlite:)(\/[\w.@+/-]+)(?![\w./@+-]|:\d|: line \d|: \d+:| on line \d|\(\d)/,
].map(({ source }) => source).join('|'), 'g');
/** The program that reports an error, the file whose content it is about, and the path of a request. */
const NO_OPERAND = new RegExp([
  /^\/(\S+\.sh|\S*bin\/\S+): (?=.*\w\W?: )/,
  /(?<=\b(found|defined) in )(file )?\W?\/\S+\w\.\w{2,}(?![\w/])/,
  /(\b(GET|POST|PUT|HEAD)|^Not Found:) \/\S*/,
].map(({ source }) => source).join('|'), 'g');
/** `db:5432`, `db port 5432`, `"db" (10.0.0.1), port 5432`, `host='db', port=5432`, `('db', 5432)`. */
const HOST = /(?<![\w.-])([a-z][\w.-]*|\d+(?:\.\d+){3}|\[[\da-f:]+\]|::1)/;
const PORT = /(?:["'`]?:|[\\"'`)]*,? (?:on )?port[ =]|', )(\d{2,5})\b(?!:\d)/;
const HOST_AND_PORT = new RegExp(HOST.source + PORT.source, 'gi');
const URL_HOST = /\b([a-z]+):\/\/(?:[^\s/]*@)?([\w.-]+)(?![\w.@-]|:\S)/g;
const MANUAL = /\b(see|visit|read|docs?|documentation|information|details|report|error at)\b[\w :,]{0,30}https?:\S+/gi;
const SOURCE_FILE = /\.([cm]?[jt]s|py|rb|go|java|kt|php|rs|c|cc|cs|exs?|conf|sh)$|^(on|at|to|dns|net|errno|code)$/;
const BEFORE_NAME = anyOf(
  /\bENOTFOUND|EAI_AGAIN|\blookup(?= \S+(?: on |: ))|UnknownHostException:|getaddrinfo for|bad address|can't find/,
  /(?:to resolve|resolve (?:host ?name|address):?|host(?: name)?)(?= \\?['"])|resolve host:|in upstream/,
);
const LOOKED_UP = new RegExp(`(?:${BEFORE_NAME.source}) \\\\?['"]?([a-z][\\w.-]*\\w)`, 'i');

/** A server, as a client names it. */
export interface Address {
  readonly host: string;
  readonly port?: number;
}

/** Returns the absolute path that is nearest to the error. Others are usually those of scripts. */
export function pathIn(line: string, error: RegExp): string | undefined {
  const text = line.replace(NO_OPERAND, '');
  const { index: start = 0, 0: { length } } = error.exec(text) ?? { 0: '' };
  const distance = ({ index, 0: path }: RegExpMatchArray): number =>
    Math.max(index! - start - length, start - index! - path.length);
  const [nearest] = [...text.matchAll(PATH)].sort((a, b) => distance(a) - distance(b));
  return nearest && posix.resolve((nearest[1] ?? nearest[2]).replace(/(?<=\w)\.+$/, ''));
}

/** Returns the hosts that a string names with a port or in a URL. */
export function addressesIn(line: string): Address[] {
  // libpq puts the IP address between the name and the port
  const text = line.replace(/" (\([\d.]+\), port (\d+))/g, ':$2 $1').replace(MANUAL, '')
    .replace(/(?<=:\/\/)[^\s/]*@/g, '').replace(/[\d.]+:\d+->/g, '');
  return [
    ...[...text.matchAll(HOST_AND_PORT)].map(([, host, port]) => ({ host: host.replace(/[[\]]/g, ''), port: +port })),
    ...[...text.matchAll(URL_HOST)].map(([, scheme, host]) => ({ host, port: portOfScheme(scheme) })),
  ].filter(({ host, port = 0 }) => !SOURCE_FILE.test(host) && port < 2 ** 16);
}

/** Returns the host in the error of a resolver. */
export function lookedUpIn(line: string): string | undefined {
  return LOOKED_UP.exec(line)?.[1];
}

/** Returns the quoted name after a word: `shop` for `database "shop"`. */
export function nameAfter(word: string, line: string): string | undefined {
  return new RegExp(`\\b(?:${word}) \\\\*["'\`]([\\w./:-]+)\\\\*["'\`]`, 'i').exec(line)?.[1];
}
