import { isIP } from 'net';
import { parse } from 'ipaddr.js';

/** Whether a CIDR block contains an address. A malformed block contains none. */
export function blockContains(cidr: string, address: string): boolean {
  const [, first = '', prefix] = /^([^/]+)\/(\d+)$/.exec(cidr) ?? [];
  const family = isIP(first);
  if (family === 0 || family !== isIP(address) || Number(prefix) > (family === 4 ? 32 : 128)) {
    return false;
  }
  return parse(address).match(parse(first), Number(prefix));
}

/** Whether a host name matches a pattern, in which `*` matches within one label, and a leading `**.` one or more labels. */
export function nameMatches(pattern: string, hostName: string): boolean {
  const [wanted, labels] = [pattern, hostName].map((name) => name.toLowerCase().replace(/\.$/, '').split('.').reverse());
  const fits = wanted[wanted.length - 1] === '**' ? labels.length >= wanted.length : labels.length === wanted.length;
  return fits && wanted.every((one, i) => labelMatches(one, labels[i]));
}

/** Without a regular expression, which takes exponential time for many wildcards. */
function labelMatches(pattern: string, label: string): boolean {
  const [first, ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) {
    return label === first;
  }
  const end = middle.reduce((from, part) =>
    label.includes(part, from) ? Math.max(from, label.indexOf(part, from)) + part.length : Infinity, first.length);
  return label.startsWith(first) && label.endsWith(last) && end + last.length <= label.length;
}
