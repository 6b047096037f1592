import type { k8s } from 'cdk8s-plus-28';

/** The host names that Django, Rails, ASP.NET, Symfony, Nextcloud and others accept in a request. */
const ALLOWED_HOSTS = /(ALLOWED_?HOSTS?|TRUSTED_(HOSTS|DOMAINS)|RAILS_HOSTS)$/i;
const FORCES_HTTPS = /(FORCE_?(SSL|HTTPS)|(SSL|HTTPS)_(REDIRECT|ONLY)|REQUIRE_HTTPS)$/i;
/** A wildcard, or a reference that may be the address of the pod. */
const ANY_HOST = /\*(?!\.)|\$\(/;
const TRUE = /^(1|true|yes|on)$/i;

/** Gives the HTTP probes of a rendered container the headers without which its variables reject or redirect them. */
export function addProbeHeaders(container: k8s.Container): void {
  const { env = [], startupProbe, readinessProbe, livenessProbe } = container;
  const host = allowedHostOf(env);
  const forcesHttps = env.some(({ name, value = '' }) => FORCES_HTTPS.test(name) && TRUE.test(value));
  for (const request of [startupProbe, readinessProbe, livenessProbe].flatMap((probe) => probe?.httpGet ?? [])) {
    const { scheme, httpHeaders: own = [] } = request;
    const missing = [
      ...host === undefined ? [] : [{ name: 'Host', value: host }],
      ...forcesHttps && scheme !== 'HTTPS' ? [{ name: 'X-Forwarded-Proto', value: 'https' }] : [],
    ].filter(({ name }) => !own.some((header) => header.name.toLowerCase() === name.toLowerCase()));
    if (missing.length > 0) {
      Object.assign(request, { httpHeaders: [...own, ...missing] });
    }
  }
}

/** Returns the first name that the app accepts, unless it may accept the address of the pod, which a probe sends. */
function allowedHostOf(env: k8s.EnvVar[]): string | undefined {
  if (env.some(({ valueFrom }) => valueFrom?.fieldRef?.fieldPath.startsWith('status.podIP'))) {
    return undefined;
  }
  const list = env.find(({ name, value }) => ALLOWED_HOSTS.test(name) && value && !ANY_HOST.test(value))?.value;
  // the list may have URLs, or patterns such as `^example\.com$` and `*.example.com`
  return list?.replace(/\w+:\/\/|\\/g, '').replace('*.', 'www.').match(/\w[\w.-]*/)?.[0];
}
