import type { Check } from '../core';
import type { ContainerOptions, VolumeSource } from '../pod';
import type { ProgramProps } from './program-props';

/** Official images of servers, with the folders that they write to at their start. None responds to `/readyz`. */
const SERVERS = new Map<string, string[]>([
  ['nginx', ['/var/cache/nginx', '/var/run']],
  ['httpd', ['/usr/local/apache2/logs']],
  ['postgres', ['/var/run/postgresql']],
  ['mysql', ['/var/run/mysqld']],
  ['mariadb', ['/var/run/mysqld']],
  ...['nginx-unprivileged', 'caddy', 'haproxy', 'varnish', 'tomcat', 'ghost', 'redmine', 'registry', 'redis', 'valkey',
    'memcached', 'mongo', 'rabbitmq'].map((name): [string, string[]] => [name, []]),
]);
/** Official images that run Apache, unless their tag names another variant. */
const PHP_APPS = ['wordpress', 'drupal', 'joomla', 'matomo', 'mediawiki', 'nextcloud', 'phpmyadmin'];
/** An image of Docker Hub's library, of a mirror of it, or of a project's own account. */
const OFFICIAL = /^(?:.*\/library\/|(?:docker\.io\/)?(?:(?:library|nginxinc|valkey)\/)?)([\w-]+)(?::([\w.-]+))?(?:@|$)/;
/** Files that a server serves or imports. They change neither its folders nor its routes. */
const CONTENT = /^\/(usr\/share\/nginx\/html|usr\/local\/apache2\/htdocs|docker-entrypoint-initdb\.d)(?!.*readyz)/;
/** These add routes, but can't move the PID file. */
const NGINX_SITES = /^\/etc\/nginx\/(conf\.d|templates)(\/|$)/;
/** The `VOLUME` in which an official image keeps uploads or data. */
const DATA_FOLDERS = new Map<string, string>([
  ...['wordpress', 'joomla', 'matomo', 'nextcloud'].map((name): [string, string] => [name, '/var/www/html']),
  ['ghost', '/var/lib/ghost/content'],
  ['redmine', '/usr/src/redmine/files'],
  ['registry', '/var/lib/registry'],
  ['postgres', '/var/lib/postgresql'],
  ['mysql', '/var/lib/mysql'],
  ['mariadb', '/var/lib/mysql'],
  ['mongo', '/data/db'],
  ['rabbitmq', '/var/lib/rabbitmq'],
]);
/** No list has all needs of an image, so each message refers to the image's own description. */
const FROM_IMAGE = '`cdk8s-patterns from-image` prints the props for an image';
const AS_BUILT = 'give it asBuilt with a reason, as in security: { asBuilt: \'the official image\' }';

type ImageProps = Pick<ProgramProps, 'image' | 'command' | 'args' | 'files' | 'config' | 'volumes'>;

/** Warns of a well-known image that can't start with the default user and a read-only root file system. */
export function warnOfReadOnlyImage(check: Check, props: ImageProps): void {
  const { image, volumes = {} } = props;
  // /var/run is a link to /run
  const [mounted, resolve] = [Object.keys(volumes), (path: string) => `${path.replace(/^\/var\/run\b/, '/run')}/`];
  const missing = foldersOf(props, [CONTENT, NGINX_SITES])?.filter((folder) => !mounted.some((path) => resolve(folder).startsWith(resolve(path))));
  if (missing?.length) {
    check.warn('image-needs-settings',
      `${image} writes to ${missing.join(' and ')}, but the root file system is read-only: `
      + `${/\bnginx:/.test(image) ? 'mount a Volume.scratch() there, or use StaticSite, or ' : ''}${AS_BUILT}. ${FROM_IMAGE}`);
  }
}

/** Warns of Caddy without the capability that its executable requests. */
export function warnOfFileCapability(check: Check, { image, command = ['caddy'], asBuilt, securityContext }: ContainerOptions): void {
  const isCaddy = OFFICIAL.exec(image)?.[1] === 'caddy' && command[0] === 'caddy';
  check.should(!isCaddy || (asBuilt ?? securityContext?.capabilities) !== undefined, 'image-needs-settings',
    `${image} fails with "operation not permitted" without the capability NET_BIND_SERVICE: add it to capabilities, or ${AS_BUILT}`);
}

/** Warns of a well-known image whose data is in no claim. containerd makes its `VOLUME` writable, so nothing fails. */
export function warnOfImageVolume(check: Check, { image, command }: ContainerOptions, volumes: Map<string, VolumeSource>): void {
  const folder = command === undefined ? DATA_FOLDERS.get(OFFICIAL.exec(image)?.[1] ?? '') : undefined;
  const isKept = [...volumes].some(([path, { disk, memory }]) => `${path}/`.startsWith(`${folder}/`) && (disk ?? memory) === undefined);
  check.should(folder === undefined || isKept, 'image-volume-not-persistent',
    `${image} keeps its uploads or data in ${folder}, so each pod has its own, and a restart deletes them: `
    + `mount a Volume.claim() there, or a Volume.perPod() in a StatefulApp. ${FROM_IMAGE}`);
}

/** Warns of a well-known image that never passes the default probes. Call it if the props have no `health`. */
export function warnOfDefaultProbes(check: Check, props: ProgramProps): void {
  check.should(foldersOf(props, [CONTENT]) === undefined, 'image-needs-settings',
    `${props.image} doesn't respond to the default probes /readyz and /healthz, so its pods never become ready: `
    + 'set health, such as Health.single(\'/\') or Health.tcp()');
}

/** Undefined for other images, and if the props may change what the image does. `harmless`: the files that don't. */
function foldersOf({ image, command, args, files = {}, config }: ImageProps, harmless: RegExp[]): string[] | undefined {
  const settings = Object.keys(files).find((path) => !harmless.some((paths) => paths.test(path)));
  const [, name = '', tag = ''] = (command ?? args ?? settings ?? config) === undefined ? OFFICIAL.exec(image) ?? [] : [];
  if (PHP_APPS.includes(name) || (name === 'php' && tag.includes('apache'))) {
    return /fpm|cli/.test(tag) ? [] : ['/var/run/apache2'];
  }
  return SERVERS.get(name);
}
