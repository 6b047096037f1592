import type { Check } from '../../core';
import { responseHeaders } from './nginx-headers';
import { LIVE_PATH, NGINX_PORT, NginxOptions, READY_PATH, checkNginxOptions } from './nginx-options';
import { VALIDATORS, revalidation, revalidationMaps } from './nginx-revalidation';
import { block, literal, quoted } from './nginx-syntax';
import { COMPRESSED, TYPES, WELL_KNOWN_TYPES } from './nginx-types';

/** Paths that hide no files of the image. */
export const NGINX_CONFIGURATION = '/etc/static-site/nginx.conf';
const IPV6_CONFIGURATION = '/etc/static-site/ipv6.conf';
const LISTEN_IPV6 = `listen [::]:${NGINX_PORT};`;
/** nginx doesn't start if it can't listen. This pattern matches the file only if the kernel has IPv6, and a pattern may match nothing. */
const LISTEN_IPV6_IF_PRESENT = `include /proc/sys/net/ipv[6]/../../../..${IPV6_CONFIGURATION};`;
/** Longer than the 600 seconds for which Google's load balancers reuse a connection. They respond with 502 if the server closes it first. */
const KEEPALIVE_SECONDS = 620;

/** The facts of the pods that the configuration depends on. */
interface SitePods {
  readonly deployment: string;
  /** Undefined if it is unknown. */
  readonly hasIpv6?: boolean;
}

/** Checks the options and returns configuration files that work for any user, on a read-only file system with a writable /tmp. */
export function nginxFiles(check: Check, options: NginxOptions, pods: SitePods): { [path: string]: string } {
  checkNginxOptions(check, options);
  const lines = [
    '# Made by cdk8s-patterns.',
    'worker_processes 1;',
    'pid /tmp/nginx.pid;',
    'error_log stderr warn;',
    ...block('events', ['worker_connections 1024;']),
    ...block('http', http({ ...options, basePath: options.basePath.replace(/\/$/, '') }, pods)),
  ];
  return { [NGINX_CONFIGURATION]: `${lines.join('\n')}\n`, ...pods.hasIpv6 === undefined ? { [IPV6_CONFIGURATION]: `${LISTEN_IPV6}\n` } : {} };
}

function http(options: NginxOptions, { deployment, hasIpv6 }: SitePods): string[] {
  const { folder, basePath, notFoundPage } = options;
  const headers = responseHeaders(options);
  return [
    ...block('types', types(options)),
    'default_type application/octet-stream;',
    'charset utf-8;',
    'charset_types text/css text/javascript text/plain text/xml text/csv application/json application/manifest+json;',
    ...['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path /tmp/${name};`),
    ...accessLog(options),
    'server_tokens off;',
    'absolute_redirect off;',
    'sendfile on;',
    'gzip on;',
    'gzip_vary on;',
    // load balancers and CDNs add the header Via, which would disable compression
    'gzip_proxied any;',
    'gzip_min_length 1024;',
    `gzip_types ${COMPRESSED.join(' ')};`,
    'client_max_body_size 1k;',
    'client_header_timeout 10s;',
    'client_body_timeout 10s;',
    'send_timeout 30s;',
    `keepalive_timeout ${KEEPALIVE_SECONDS}s;`,
    // browsers also send the cookies of other apps of the domain
    'large_client_header_buffers 4 32k;',
    ...headers.maps,
    ...revalidationMaps(deployment),
    ...block('map $args $more_args', ['default &$args;', '"" "";']),
    ...block('server', [
      `listen ${NGINX_PORT};`,
      ...hasIpv6 === undefined ? [LISTEN_IPV6_IF_PRESENT] : hasIpv6 ? [LISTEN_IPV6] : [],
      `root ${folder};`,
      ...[...VALIDATORS, ...headers.values].map(([name, value]) => `add_header ${name} ${value} always;`),
      ...notFoundPage === undefined ? [] : [`error_page 404 ${basePath}${notFoundPage};`],
      ...revalidation(),
      ...stripBasePath(basePath),
      ...locations(options),
    ]),
  ];
}

function types({ contentTypes }: NginxOptions): string[] {
  const standard = Object.entries(TYPES).map(([type, all]) => [type, ...all.split(' ').filter((extension) => contentTypes[`.${extension}`] === undefined)]);
  const own = Object.entries(contentTypes).filter(([key]) => key.startsWith('.')).map(([key, type]) => [quoted(type), key.slice(1)]);
  return [...standard, ...own].filter((words) => words.length > 1).map((words) => `${words.join(' ')};`);
}

/** Leaves out probes, and the requests that nginx forwards to itself. */
function accessLog({ accessLog: isEnabled }: NginxOptions): string[] {
  return !isEnabled ? ['access_log off;'] : [
    ...block('map "$remote_addr $http_x_revalidation $request_uri" $is_logged', ['default 1;', `"~^127\\.0\\.0\\.1 1 | (${LIVE_PATH}|${READY_PATH})$" 0;`]),
    'log_format site \'$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent" "$http_x_forwarded_for"\';',
    'access_log /dev/stdout site if=$is_logged;',
  ];
}

/** Locations see paths without the base path. These rules also run after each internal redirect, so its target must have the base path. */
function stripBasePath(basePath: string): string[] {
  return basePath === '' ? [] : [
    `rewrite "^${literal(basePath)}$" ${basePath}/ permanent;`,
    ...block(`if ($uri !~ "^(${literal(basePath)}/|${LIVE_PATH}$|${READY_PATH}$)")`, ['return 404;']),
    `rewrite "^${literal(basePath)}(/.*)$" $1;`,
  ];
}

function locations(options: NginxOptions): string[] {
  const { basePath, singlePage, cleanUrls, cacheForever } = options;
  const fallback = singlePage ? `${basePath}/index.html` : '=404';
  const folders = [...new Set(cacheForever)].filter((path) => path.endsWith('/'));
  return [
    // dotfiles aren't public. The location for them doesn't apply in these folders
    ...folders.flatMap((path) => block(`if ($uri ~ "^${literal(path)}(.*/)?\\.(?!well-known/)")`, ['return 404;'])),
    ...Object.entries(exactLocations(options)).flatMap(([path, lines]) => block(`location = ${path}`, lines)),
    ...block('location ~ "/\\.(?!well-known/)"', ['return 404;']),
    // no fallback to index.html for assets of another version: browsers would cache it for a year, or run it as a script
    ...folders.flatMap((path) => block(`location ^~ ${path}`, ['try_files $uri =404;'])),
    // a folder without an index is a missing page, not a forbidden one
    ...block('location ~ "^(?<folder>.*)/$"', [`try_files $folder/index.html ${fallback};`]),
    ...block('location /', basePath === '' ? [`try_files $uri ${cleanUrls ? '$uri.html ' : ''}$uri/ ${fallback};`] : [
      // nginx's own redirect to a folder would lack the base path
      ...block('if (-f $request_filename/index.html)', [`rewrite "^(.*)$" ${basePath}$1/ permanent;`]),
      `try_files $uri ${cleanUrls ? '$uri.html ' : ''}${fallback};`,
    ]),
  ];
}

/** nginx rejects two locations for one path, so later entries replace earlier ones. */
function exactLocations({ basePath, cacheForever, contentTypes, redirects }: NginxOptions): { [path: string]: string[] } {
  const typed = Object.entries({ ...WELL_KNOWN_TYPES, ...contentTypes }).filter(([key]) => key.startsWith('/'));
  return Object.fromEntries([
    ...cacheForever.filter((path) => !path.endsWith('/')).map((path) => [path, ['try_files $uri =404;']]),
    ...typed.map(([path, type]) => [path, ['types {}', `default_type ${quoted(type)};`, 'try_files $uri =404;']]),
    ...Object.entries(redirects).map(([from, to]) => [from, [`return 301 "${withQuery(to.startsWith('/') ? `${basePath}${to}` : to)}";`]]),
    [LIVE_PATH, ['default_type text/plain;', 'return 200 ok;']],
    // a pod without index.html isn't ready
    [READY_PATH, ['default_type text/plain;', 'try_files /index.html =503;']],
  ]);
}

/** Adds the query of the request after that of the target, and before its fragment. */
function withQuery(target: string): string {
  const [, url, fragment = ''] = /^([^#]*?)[?&]?(#.*)?$/.exec(target)!;
  return `${url}${url.includes('?') ? '$more_args' : '$is_args$args'}${fragment}`;
}
