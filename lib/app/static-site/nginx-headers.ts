import type { NginxOptions } from './nginx-options';
import { block, literal, quoted } from './nginx-syntax';

const HEADERS = {
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'strict-origin-when-cross-origin',
  'Content-Security-Policy': 'frame-ancestors \'self\'',
};
const FOREVER = 'public, max-age=31536000, immutable';

/** The headers of all responses. Values that depend on the path are variables, because a location with its own `add_header` inherits no others. */
export function responseHeaders({ headers, pathHeaders, cacheForever }: NginxOptions): { maps: string[]; values: [name: string, value: string][] } {
  const common = [...Object.entries(HEADERS).filter(([name]) => valueOf(headers, name) === undefined), ...Object.entries(headers)];
  const byPath = (name: string) => Object.entries(pathHeaders).map(([path, own]): Rule => [path, valueOf(own, name)]).filter(([, value]) => value);
  const names = [...common.map(([name]) => name), ...Object.values(pathHeaders).flatMap(Object.keys)]
    .filter((name, i, all) => !isSame(name, 'Cache-Control') && all.findIndex((other) => isSame(name, other)) === i);
  const maps = [
    ...pathMap('$cache_of_path', 'no-cache', [...byPath('Cache-Control'), ...cacheForever.map((path): Rule => [path, FOREVER])]),
    // browsers must never cache a 404
    ...block('map $status $cache_control', ['default no-cache;', ...['200', '206', '304'].map((status) => `${status} $cache_of_path;`)]),
  ];
  const values = names.map((name, i): [string, string] => {
    const value = quoted(valueOf(Object.fromEntries(common), name) ?? '');
    if (byPath(name).length === 0) {
      return [name, value];
    }
    maps.push(...pathMap(`$header_${i}`, value, byPath(name)));
    return [name, `$header_${i}`];
  });
  return { maps, values: [['Cache-Control', '$cache_control'], ...values] };
}

type Rule = [path: string, value: string | undefined];

/** The first pattern that matches applies, so a path precedes the folders around it. */
function pathMap(variable: string, fallback: string, rules: Rule[]): string[] {
  const nesting = ([path]: Rule) => rules.filter(([other]) => other !== path && other.endsWith('/') && path.startsWith(other)).length;
  const lines = [...rules].sort((a, b) => nesting(b) - nesting(a)).map(([path, value]) => `"~^${literal(path)}${path.endsWith('/') ? '' : '$'}" ${quoted(value!)};`);
  return block(`map $uri ${variable}`, [`default ${fallback};`, ...lines]);
}

function valueOf(headers: { [name: string]: string }, name: string): string | undefined {
  return Object.entries(headers).find(([other]) => isSame(name, other))?.[1];
}

function isSame(name: string, other: string): boolean {
  return name.toLowerCase() === other.toLowerCase();
}
