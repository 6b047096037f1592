import type { k8s } from 'cdk8s-plus-28';
import type { Check } from '../core';
import type { ContainerOptions } from '../pod';

/** The host names that Django, Rails, ASP.NET, Symfony, Nextcloud and others accept in a request. */
const ALLOWED_HOSTS = /(ALLOWED_?HOSTS?|TRUSTED_(HOSTS|DOMAINS)|RAILS_HOSTS)$/i;
const FORCES_HTTPS = /(FORCE_?(SSL|HTTPS)|(SSL|HTTPS)_(REDIRECT|ONLY)|REQUIRE_HTTPS)$/i;
/** A wildcard, or a reference that may be the address of the pod. */
const ANY_HOST = /\*(?!\.)|\$\(/;
const TRUE = /^(1|true|yes|on)$/i;

/** Warns of HTTP probes that the app's own variables reject or redirect. */
export function warnOfProbeHeaders(check: Check, container: ContainerOptions, env: k8s.EnvVar[]): void {
  const hosts = env.find(({ name, value }) => ALLOWED_HOSTS.test(name) && value && !ANY_HOST.test(value));
  const https = env.find(({ name, value = '' }) => FORCES_HTTPS.test(name) && TRUE.test(value));
  if ((hosts ?? https) === undefined) {
    return;
  }
  const ports = [...container.ports ?? [], ...container.sidecarPorts ?? []];
  const knowsPodAddress = env.some(({ valueFrom }) => valueFrom?.fieldRef?.fieldPath.startsWith('status.podIP'));
  const requests = (['startup', 'readiness', 'liveness'] as const).flatMap((role) => container[role]?._render(check, role, ports).httpGet ?? []);
  for (const { scheme, httpHeaders = [] } of requests) {
    const headers = httpHeaders.map(({ name }) => name.toLowerCase());
    if (hosts !== undefined && !knowsPodAddress && !headers.includes('host')) {
      const [host] = /\w[\w.-]*/.exec(hosts.value!) ?? ['localhost'];
      check.warn('probe-lacks-header', `it has ${hosts.name}, but an HTTP probe names the address of the pod, and gets status 400 or 403: `
        + `give health the option { headers: { Host: '${host}' } }`);
    }
    if (https !== undefined && scheme !== 'HTTPS' && !headers.includes('x-forwarded-proto')) {
      check.warn('probe-lacks-header', `it has ${https.name}, so an HTTP probe is redirected to HTTPS, which the pod doesn't serve: `
        + 'give health the option { headers: { \'X-Forwarded-Proto\': \'https\' } }');
    }
  }
}
