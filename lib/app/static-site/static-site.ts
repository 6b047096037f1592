import { Duration, Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { FileSource } from '../../pod/config';
import { Check, attempt, isPlain, checkScope } from '../../core';
import { Expose, IngressPathType } from '../exposure';
import { IP_FAMILIES, IpFamily } from '../../pod/network';
import { ContainerKind, Health, ImagePull, Metadata, Resources, Scheduling, Security } from '../../pod';
import type { Autoscaling, EventScaling, Rollout, VerticalScaling } from '../../workload';
import { NGINX_CONFIGURATION, nginxFiles } from './nginx-configuration';
import { LIVE_PATH, NGINX_PORT, READY_PATH } from './nginx-options';
import { StatelessWebApp, StatelessWebAppProps } from '../stateless-web-app';

/** Props of a `StaticSite`. */
export interface StaticSiteProps {
  /** An image with nginx and usually the files of the site, with a tag or a digest. Its nginx configuration is ignored. */
  readonly image: string;

  /**
   * The document root in the image.
   *
   * @default '/usr/share/nginx/html'
   */
  readonly folder?: string;

  /**
   * Files that aren't in the image, by path in the container: `{ '/usr/share/nginx/html': FileSource.localFolder('site') }`. At most 1 MiB in total.
   *
   * @default - none
   */
  readonly files?: { [path: string]: FileSource };

  /**
   * Whether the site is a single-page application (SPA): paths without a file return `/index.html`, except those in `cacheForever`.
   *
   * @default false
   */
  readonly singlePage?: boolean;

  /**
   * The error page for status 404: `/404.html`.
   *
   * @default - nginx's own page
   */
  readonly notFoundPage?: string;

  /**
   * Immutable files, and folders with a trailing `/`, such as the hashed assets of a bundler: `/assets/`. Browsers cache them for a year
   * (`Cache-Control`), and revalidate all other files.
   *
   * @default - none
   */
  readonly cacheForever?: string[];

  /**
   * HTTP headers of every response. They override default headers of the same name.
   *
   * @default - `X-Content-Type-Options: nosniff`, `Referrer-Policy: strict-origin-when-cross-origin`,
   *   `Content-Security-Policy: frame-ancestors 'self'`
   */
  readonly headers?: { [name: string]: string };

  /**
   * Permanent redirects (301), by path: `{ '/old': '/new', '/blog': 'https://blog.example.com/' }`. The query string is kept.
   *
   * @default - none
   */
  readonly redirects?: { [path: string]: string };

  /**
   * The path below which the site is served (base URL, subpath): with `/docs`, the file `index.html` is at `/docs/`. All other paths are
   * relative to it.
   *
   * @default '/'
   */
  readonly basePath?: string;

  /**
   * Whether `/about` serves the file `about.html`.
   *
   * @default false
   */
  readonly cleanUrls?: boolean;

  /**
   * The `Content-Type` (MIME type) by file or by extension: `{ '/feed': 'application/atom+xml', '.apk': 'application/vnd.android.package-archive' }`.
   *
   * @default - common extensions, and JSON for files such as `/.well-known/apple-app-site-association`
   */
  readonly contentTypes?: { [path: string]: string };

  /**
   * HTTP headers of single files, and of folders with a trailing `/`, such as those for CORS or `Cache-Control`. The longest path takes precedence.
   *
   * @default - none
   */
  readonly pathHeaders?: { [path: string]: { [name: string]: string } };

  /**
   * Whether nginx logs each request, except probes (`access_log`).
   *
   * @default false
   */
  readonly accessLog?: boolean;

  /**
   * Files, and keys in files, that look like secrets but are public, each with a reason: `{ apiKey: 'identifies the project' }`.
   *
   * @default - none
   */
  readonly noSecrets?: { [name: string]: string };

  /**
   * Sticky sessions, from 1 second to a day. During a rollout they let a browser get a page and its assets from the same version.
   *
   * @default - no session affinity
   */
  readonly sessionAffinityTimeout?: Duration;

  /**
   * The name of the Deployment and the Service.
   *
   * @default - the construct's id
   */
  readonly name?: string;

  /**
   * The number of pods. Leave it out with `autoscaling`.
   *
   * @default - 2, to survive the loss of a node; 1 in `Stage.DEVELOPMENT`, 3 in `Stage.PRODUCTION`
   */
  readonly replicas?: number;

  /**
   * Scales the pods by their load, with a HorizontalPodAutoscaler (HPA).
   *
   * @default - a fixed number of pods
   */
  readonly autoscaling?: Autoscaling;

  /**
   * Scales the pods with a ScaledObject of KEDA: by Kafka lag, a Redis list, a Prometheus query, the time of day or any other trigger.
   *
   * @default - a fixed number of pods
   */
  readonly eventScaling?: EventScaling;

  /**
   * Whether the Deployment has no `replicas`, so that an apply keeps the number that your own autoscaler or `kubectl scale` has set.
   *
   * @default false
   */
  readonly externalScaling?: boolean;

  /**
   * Recommends or sets the requests of the pods, with a VerticalPodAutoscaler (VPA).
   *
   * @default - fixed requests
   */
  readonly verticalScaling?: VerticalScaling;

  /**
   * How many pods may be evicted at the same time, as in a node drain (`maxUnavailable` of the PodDisruptionBudget). With several pods, it must be
   * less than their minimum number.
   *
   * @default 1
   */
  readonly maxUnavailable?: number;

  /**
   * The `strategy` of the Deployment: a rolling update, or `Recreate`.
   *
   * @default - Rollout.rolling()
   */
  readonly rollout?: Rollout;

  /**
   * Exposes the site outside the cluster, with an Ingress, an HTTPRoute of the Gateway API, or a LoadBalancer Service.
   *
   * @default - only connected workloads in the cluster can reach it
   */
  readonly expose?: Expose;

  /**
   * CPU, memory and ephemeral-storage requests and limits of nginx.
   *
   * @default - 20m CPU with a limit of 500m; 64 MiB memory
   */
  readonly resources?: Resources;

  /**
   * The `securityContext` of nginx. The files must be world-readable.
   *
   * @default - user and group 10001, and a read-only root file system
   */
  readonly security?: Security;

  /**
   * Scheduling: node selection, spread and priority.
   *
   * @default - any Linux node, spread evenly over zones and nodes
   */
  readonly scheduling?: Scheduling;

  /**
   * How the kubelet pulls the image: `imagePullPolicy` and `imagePullSecrets`.
   *
   * @default - `IfNotPresent`, without pull secrets
   */
  readonly imagePull?: ImagePull;

  /**
   * Additional labels and pod annotations.
   *
   * @default - the recommended labels
   */
  readonly metadata?: Metadata;
}

const FOLDER = '/usr/share/nginx/html';
const SITE: ContainerKind = { kind: 'sites', cpu: '20m', cpuLimit: '500m', memory: Size.mebibytes(64), isCpuChosen: true };

/**
 * A static website: a `StatelessWebApp` that runs nginx with a generated configuration. Browsers revalidate pages at each visit, cache hashed assets,
 * and never cache a 404.
 *
 *     new StaticSite(chart, 'site', { image: 'ghcr.io/acme/site:1.4.2', singlePage: true, cacheForever: ['/assets/'] });
 *
 * nginx receives the `STOPSIGNAL` of the image. In the official images, that signal lets it finish the requests in progress.
 */
export class StaticSite extends StatelessWebApp {
  public constructor(scope: Construct, id: string, props: StaticSiteProps) {
    super(scope, id, webApp(scope, id, props, new.target !== StaticSite));
    const check = new Check(this);
    checkExposedPaths(check, check.constructProps(props, 'StaticSiteProps', new.target !== StaticSite));
    IP_FAMILIES.note(this, 'listen', IP_FAMILIES.of(this));
  }

  /**
   * @internal
   */
  protected override get _container(): ContainerKind {
    return SITE;
  }
}

/** The checks before the construct exists. Its constructor repeats those that warn. */
class EarlyCheck extends Check {
  public override warn(): void {}
}

/** Returns the props of the web app. Errors have the path of the site, although the construct doesn't exist yet. */
function webApp(scope: Construct, id: string, given: StaticSiteProps, isSubclass: boolean): StatelessWebAppProps {
  const { path } = checkScope(scope, id).node;
  const check = new EarlyCheck({ node: { path: path === '' ? id : `${path}/${id}` } });
  const props = check.constructProps(given, 'StaticSiteProps', isSubclass);
  const {
    folder = FOLDER, basePath = '/', singlePage = false, cleanUrls = false, accessLog = false, notFoundPage, cacheForever = [], headers = {}, pathHeaders = {},
    contentTypes = {}, redirects = {}, files = {}, sessionAffinityTimeout, ...app
  } = props;
  const nginx: StatelessWebAppProps = {
    ...app,
    command: ['nginx', '-e', 'stderr', '-c', NGINX_CONFIGURATION, '-g', 'daemon off;'],
    port: NGINX_PORT,
    service: { sessionAffinityTimeout },
    health: Health.http(READY_PATH, LIVE_PATH),
  };
  const configuration = attempt(() => nginxFiles(check, {
    folder, basePath, singlePage, cleanUrls, accessLog, notFoundPage, cacheForever, headers, pathHeaders, contentTypes, redirects,
  }, { deployment: typeof app.name === 'string' ? app.name : id, hasIpv6: IP_FAMILIES.of(scope)?.includes(IpFamily.IPV6) }));
  if (!configuration.isValid || !isPlain(files)) {
    // throws, and includes the errors of the props that the web app checks
    check.all(configuration.get, () => new StatelessWebApp(scope, id, { ...nginx, files }));
  }
  const generated = Object.entries(configuration.get()).map(([file, text]) => [file, FileSource.text(text)]);
  return { ...nginx, files: { ...files, ...Object.fromEntries(generated) } };
}

/** Compares the paths that reach nginx with the base path. */
function checkExposedPaths(check: Check, { expose, basePath }: StaticSiteProps): void {
  const asFolder = (path: string) => path.replace(/\/?$/, '/');
  const exposures = (expose?._httpExposures() ?? [])
    .flatMap((one) => [one, ...(one.additionalPaths ?? []).map((path) => ({ ...one, path }))]);
  for (const { path = '/', pathType, stripPrefix } of exposures) {
    if (path === '/' || pathType === IngressPathType.IMPLEMENTATION_SPECIFIC) {
      continue;
    }
    if (basePath === undefined) {
      const effect = stripPrefix ? 'redirects of nginx lack it' : `nginx looks for the files in the subfolder ${path}`;
      check.warn('missing-base-path',
        `expose has the path '${path}', so ${effect}: set basePath to '${path}'${stripPrefix ? ' instead of stripPrefix' : ''}, or to '/' if that is intended`);
    } else if (basePath !== '/') {
      check.that(!stripPrefix, `expose: stripPrefix removes the basePath '${basePath}' that nginx expects: leave stripPrefix out`);
      check.that(asFolder(path).startsWith(asFolder(basePath)) || asFolder(basePath).startsWith(asFolder(path)),
        `expose: path '${path}' is outside of the basePath '${basePath}', so all requests would get status 404: use the same path for both`);
    }
  }
}
