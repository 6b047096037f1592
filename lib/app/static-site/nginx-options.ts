import { Check, quote } from '../../core';

/** The settings of a site that determine the configuration of nginx. */
export interface NginxOptions {
  readonly folder: string;
  readonly basePath: string;
  readonly singlePage: boolean;
  readonly cleanUrls: boolean;
  readonly accessLog: boolean;
  readonly notFoundPage?: string;
  readonly cacheForever: string[];
  readonly headers: { [name: string]: string };
  readonly pathHeaders: { [path: string]: { [name: string]: string } };
  readonly contentTypes: { [path: string]: string };
  readonly redirects: { [path: string]: string };
}

export const NGINX_PORT = 8080;
/** The paths of the readiness and liveness probes. The site can't use them. */
export const READY_PATH = '/readyz';
export const LIVE_PATH = '/healthz';

/** Headers that nginx sets itself, or that would be sent twice. */
const RESERVED_HEADERS = ['cache-control', 'content-length', 'content-type', 'content-encoding', 'connection', 'date', 'etag', 'expires', 'last-modified',
  'location', 'server', 'transfer-encoding', 'vary'];
const HEADER = /^[A-Za-z][A-Za-z0-9-]*$/;
/** Printable ASCII without `$`, which starts a variable in nginx. */
const VALUE = /^[\x20-\x23\x25-\x7e]+$/;
const PATH = /^(\/[\w.~@+-]+)*\/?$/;
const URL = /^https?:\/\/[^\s$"'\\;{}]+$/;
/** A path with a query or a fragment. Browsers read `//` as the start of a host name. */
const LOCAL_TARGET = /^\/(?!\/)[\w.~@+%/?&=#:,!-]*$/;
const EXTENSION = /^\.[a-z0-9]{1,16}$/;
const MEDIA_TYPE = /^[a-z]+\/[\w.+-]+(; ?[\w-]+=[\w.-]+)*$/;
const POLICY = /^content-security-policy(-report-only)?$/i;
/** One directive of a Content-Security-Policy, or the empty string after the last `;`. */
const DIRECTIVE = /^([a-z]+(-[a-z]+)*(\s.*)?)?$/;

/** Checks the options of a site. */
export function checkNginxOptions(check: Check, options: NginxOptions): void {
  check.all(
    () => checkHeaders(check, 'headers', options.headers, RESERVED_HEADERS),
    () => checkFolder(check, options.folder),
    () => checkBasePath(check, options.basePath),
    () => check.each(['singlePage', 'cleanUrls', 'accessLog'] as const, (prop) => check.boolean(prop, options[prop])),
    () => checkNotFoundPage(check, options),
    () => checkCacheForever(check, options.cacheForever),
    () => checkRedirects(check, options.redirects),
    () => checkContentTypes(check, options),
    () => checkPathHeaders(check, options.pathHeaders),
  );
}

function checkBasePath(check: Check, basePath: string): void {
  checkPlain(check, 'basePath', basePath);
  check.that(![LIVE_PATH, READY_PATH].includes(basePath.replace(/\/$/, '')), `basePath is reserved for probes, got ${quote(basePath)}: use another path`);
}

function checkContentTypes(check: Check, { contentTypes: types, redirects }: NginxOptions): void {
  check.map('contentTypes', types);
  for (const [key, type] of Object.entries(types)) {
    if (!EXTENSION.test(key)) {
      check.that(key.startsWith('/') && !key.endsWith('/'), `contentTypes: a key must be a file such as '/feed' or an extension such as '.apk', got ${quote(key)}`);
      checkPlain(check, 'contentTypes: a path', key);
      check.that(![LIVE_PATH, READY_PATH].includes(key) && redirects[key] === undefined, `contentTypes: ${key} is a redirect or reserved for probes: leave it out`);
    }
    check.that(typeof type === 'string' && MEDIA_TYPE.test(type), `contentTypes: ${key} must be a media type such as 'application/json', got ${quote(type)}`);
  }
}

function checkPathHeaders(check: Check, byPath: NginxOptions['pathHeaders']): void {
  check.map('pathHeaders', byPath);
  for (const [path, headers] of Object.entries(byPath)) {
    checkPlain(check, 'pathHeaders: a path', path);
    checkHeaders(check, `pathHeaders: ${path}`, headers, RESERVED_HEADERS.filter((name) => name !== 'cache-control'));
  }
}

function checkFolder(check: Check, folder: string): void {
  check.mountPath('folder', folder);
  checkPlain(check, 'folder', folder);
}

function checkNotFoundPage(check: Check, { notFoundPage, singlePage }: NginxOptions): void {
  if (notFoundPage !== undefined) {
    checkPlain(check, 'notFoundPage', notFoundPage);
    check.that(!notFoundPage.endsWith('/'), `notFoundPage must be a file such as '/404.html', got ${quote(notFoundPage)}`);
    check.that(singlePage !== true, 'singlePage and notFoundPage contradict each other: every path that isn\'t a file gives /index.html, so leave one of them out');
  }
}

function checkCacheForever(check: Check, cacheForever: string[]): void {
  check.list('cacheForever', cacheForever, (prop, path) => checkPlain(check, prop, path));
  check.that(!cacheForever.includes('/'), 'cacheForever covers all paths, so browsers would never reload the pages: name folders such as \'/assets/\'');
}

function checkPlain(check: Check, prop: string, path: string): void {
  check.normalizedPath(prop, path);
  check.that(PATH.test(path), `${prop} must be a path of letters, digits, '.', '_', '~', '@', '+' and '-', got ${quote(path)}`);
}

function checkRedirects(check: Check, redirects: { [path: string]: string }): void {
  check.map('redirects', redirects);
  const targets = new Map(Object.entries(redirects).map(([from, to]) => [from, typeof to === 'string' ? to.replace(/[?#].*/, '') : to]));
  for (const [from, to] of Object.entries(redirects)) {
    checkPlain(check, 'redirects: a path', from);
    check.that(![LIVE_PATH, READY_PATH].includes(from), `redirects: ${from} is reserved for probes: use another path`);
    check.that(typeof to === 'string' && (to.startsWith('/') ? LOCAL_TARGET.test(to) : URL.test(to)),
      `redirects: ${from} must go to a path such as '/new' or to a URL such as 'https://example.com/new', got ${quote(to)}`);
    check.string(`redirects: ${from}`, to);
    check.that(!isLoop(targets, from), `redirects: ${from} is part of a redirect loop, through ${quote(to)}: correct one of them`);
  }
}

function isLoop(targets: Map<string, string>, start: string): boolean {
  const seen = new Set<string>();
  let at = targets.get(start);
  while (at !== undefined && at !== start && !seen.has(at)) {
    seen.add(at);
    at = targets.get(at);
  }
  return at === start;
}

function checkHeaders(check: Check, prop: string, given: { [name: string]: string }, reserved: string[]): void {
  check.map(prop, given);
  for (const [name, value] of Object.entries(given)) {
    check.that(HEADER.test(name), `${prop}: a name must have letters, digits and '-' only, got ${quote(name)}`);
    check.that(!reserved.includes(name.toLowerCase()), `${prop}: ${name} is set by nginx, got ${quote(value)}: leave it out${name.toLowerCase() === 'cache-control' ? ', and use cacheForever' : ''}`);
    check.string(`${prop}: ${name}`, value);
    check.that(VALUE.test(value) && value.trim() !== '',
      `${prop}: ${name} must have only printable ASCII characters, without '$', which begins a variable of nginx, got ${quote(value)}`);
    check.that(!POLICY.test(name) || value.split(';').every((one) => DIRECTIVE.test(one.trim())),
      `${prop}: ${name} must be directives such as "default-src 'self'; frame-ancestors 'none'", got ${quote(value)}`);
  }
  const names = Object.keys(given).map((name) => name.toLowerCase());
  const twice = Object.keys(given).find((name, i) => names.indexOf(name.toLowerCase()) !== i);
  check.that(twice === undefined, `${prop}: ${twice} is given twice: leave one of them out`);
}
