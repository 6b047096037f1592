import { Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { posix } from 'path';
import { sizeQuantity, warnNow } from '../core';
import { ContainerKind, HelperOptions, Mount, resolveResources } from '../pod';
import { knownKeys } from '../pod/config';
import {
  BindingContent, BindingOfClient, NetworkPolicy, ResolvedTarget, SERVICE_BINDING_ROOT, VERIFICATION, bindingName,
  mountedCaFile,
} from '../pod/network';
import { allowsOtherPostgresql, isOtherPostgresql } from './other-postgresql';
import { pythonOf } from './tools-image';

/** Its request is its limit, which keeps the QoS class of the pod. */
const TOOL: ContainerKind = { kind: 'tools', cpu: '100m', cpuLimit: '100m', memory: Size.mebibytes(64) };
/** The name of the volume with the CAs of all servers, and of the init container that joins them. */
const JOINED = 'server-cas';
/** Also in server_trust.py. The name of a Secret has no underscore. */
const BUNDLE = mountedCaFile('_all');
const CA_ROOT = posix.dirname(posix.dirname(BUNDLE));
const JOIN = [
  'import pathlib, sys',
  'bundle, *files = map(pathlib.Path, sys.argv[1:])',
  'bundle.write_text("\\n".join(file.read_text() for file in files))',
].join('\n');
const [MODE, OF_LIBPQ, OF_NODE] = ['PGSSLMODE', 'PGSSLROOTCERT', 'NODE_EXTRA_CA_CERTS'];
/** postgres.js 3 reads only this name of the mode. */
const MODE_ALIAS = 'PGSSL';

/** What `ServerTrust` needs of a pod template. */
export interface TrustingPod {
  addVolume(volume: k8s.Volume, mount?: Mount): void;
  addHelper(helper: HelperOptions): void;
  /** Changes the spec whenever it is rendered. */
  adjust(change: (spec: k8s.PodSpec) => k8s.PodSpec): void;
}

/**
 * Makes the drivers in a pod verify PostgreSQL. No query of a URI suits all of them, but variables do. They apply
 * to the whole process, so they depend on all its connections, and are added when the pod is rendered.
 */
export class ServerTrust {
  /** The bindings with a mounted CA. */
  private readonly mounted: BindingOfClient[] = [];
  /** The bindings of other namespaces, whose type is only known when the pod starts. */
  private readonly shared: BindingOfClient[] = [];
  /** The databases by their JDBC URLs, if these have no query. */
  private readonly withJdbc = new Map<string | undefined, BindingContent>();
  private hasOtherPostgres = false;
  private hasBundle = false;
  private hasJoiner = false;

  public constructor(
    private readonly owner: Construct, private readonly pod: TrustingPod, private readonly policy: NetworkPolicy,
  ) {
    pod.adjust((spec) => this.addTo(spec));
  }

  /** Records a destination. The variables would lock the pod out of a PostgreSQL with another CA, or without TLS. */
  public addTarget(target: ResolvedTarget): void {
    this.hasOtherPostgres ||= isOtherPostgresql(target);
  }

  public addBinding(binding: BindingOfClient): void {
    const { sharedBy, mountedCa, authority, entries: { jdbc } } = binding.facts;
    if (authority !== undefined && /^jdbc:postgresql:[^?]*$/.test(jdbc)) {
      this.withJdbc.set(jdbc, binding.facts);
    }
    if (sharedBy !== undefined) {
      this.shared.push(binding);
    } else if (mountedCa !== undefined && !this.mounted.some(({ facts }) => facts.mountedCa === mountedCa)) {
      this.mounted.push(binding);
    }
    const joins = this.databases.length > 0 && this.mounted.length > 1;
    if (!this.hasBundle && (joins || sharedBy !== undefined)) {
      const emptyDir = { medium: 'Memory', sizeLimit: sizeQuantity(Size.mebibytes(1)) };
      this.pod.addVolume({ name: JOINED, emptyDir }, { volume: JOINED, path: posix.dirname(BUNDLE), readOnly: true });
      this.hasBundle = true;
    }
    if (!this.hasJoiner && joins) {
      const resources = resolveResources(this.owner, undefined, TOOL, { prop: `resources of ${JOINED}` });
      const [{ image }, command] = [pythonOf(this.owner), ['python3', '-c', JOIN, BUNDLE]];
      this.pod.addHelper({ name: JOINED, role: 'first', sharesAll: false, image, command, resources });
      this.hasJoiner = true;
    }
  }

  private get databases(): BindingOfClient[] {
    return this.mounted.filter(({ facts }) => facts.entries.type === 'postgresql' && facts.authority !== undefined);
  }

  private addTo(spec: k8s.PodSpec): k8s.PodSpec {
    if (this.databases.length + this.shared.length === 0) {
      return spec;
    }
    const isClient = ({ env }: k8s.Container): boolean =>
      env?.some(({ name }) => name === 'SERVICE_BINDING_ROOT') ?? false;
    const all = [...spec.initContainers ?? [], ...spec.containers];
    const mounts = all.find(isClient)!.volumeMounts!
      .filter(({ mountPath }) => [CA_ROOT, SERVICE_BINDING_ROOT].includes(posix.dirname(mountPath)))
      .map((mount) => mount.name === JOINED ? { name: JOINED, mountPath: mount.mountPath } : mount);
    // it runs after the other bindings are fetched
    const fetcher = all.flatMap(({ name }) => this.shared.filter(({ folder }) => name === `bind-${folder}`)).at(-1);
    const adjusted = (container: k8s.Container): k8s.Container[] => {
      if (container.name === JOINED) {
        return fetcher === undefined ? [this.joining(container, mounts)] : [];
      }
      if (fetcher !== undefined && container.name === `bind-${fetcher.folder}`) {
        return [extended(container, mounts, [BUNDLE])];
      }
      return [isClient(container) ? { ...container, env: this.verifying(container, fetcher) } : container];
    };
    const initContainers = spec.initContainers?.flatMap(adjusted);
    return { ...spec, ...initContainers && { initContainers }, containers: spec.containers.flatMap(adjusted) };
  }

  /** One variable is for all databases, so the container starts when each has a certificate. */
  private joining(container: k8s.Container, mounts: k8s.VolumeMount[]): k8s.Container {
    const files = this.mounted.map(({ facts }) => mountedCaFile(facts.mountedCa!)).sort();
    const secrets = this.databases.map(({ facts }) => facts.authority!.secret).sort();
    const gates = secrets.length > 1 ? secrets.map((secret, i) => fromSecret(`${MODE}_${i}`, secret, MODE)) : [];
    const own = mounts.filter(({ mountPath }) => mountPath.startsWith(CA_ROOT));
    return { ...extended(container, own, files), ...gates.length > 0 && { env: [...container.env ?? [], ...gates] } };
  }

  /** Returns the variables of a container, with those that it doesn't set itself. */
  private verifying({ env: own = [], envFrom = [] }: k8s.Container, fetcher?: BindingOfClient): k8s.EnvVar[] {
    const ofSecrets = envFrom.flatMap(({ prefix = '', secretRef }) =>
      [...secretRef ? knownKeys(this.owner, secretRef.name!) : []].map((key) => ({ name: prefix + key })));
    const stated: k8s.EnvVar[] = [...own, ...ofSecrets];
    const first = this.databases.map(({ facts }) => facts).sort((a, b) => a.mountedCa! < b.mountedCa! ? -1 : 1)[0];
    const file = this.hasBundle ? BUNDLE : mountedCaFile(first.mountedCa!);
    const files = [OF_LIBPQ, OF_NODE].map((name) => ({ name, value: file }));
    const all = fetcher === undefined
      ? [fromSecret(MODE, first.authority!.secret, MODE, true), ...files]
      : [MODE, OF_LIBPQ, OF_NODE].map((name) => fromSecret(name, bindingName(fetcher), name, true));
    const roots = stated.filter(({ name }) => name === OF_LIBPQ || name === OF_NODE);
    // the bundle has the CA of any other connection too
    const isMounted = ({ value }: k8s.EnvVar): boolean => value?.startsWith(`${CA_ROOT}/`) ?? false;
    const kept = own.map((one) => roots.includes(one) && isMounted(one) ? { name: one.name, value: file } : one);
    const reachesOther = this.hasOtherPostgres || allowsOtherPostgresql(this.policy);
    const withheld = reachesOther ? [MODE, OF_LIBPQ] : roots.every(isMounted) ? [] : [MODE];
    // a driver only finds its CAs in `roots`, and doesn't start TLS because of them
    const hasOwnSetting = stated.some((one) =>
      one.name === MODE || (isMounted(one) && !roots.includes(one)) || this.withJdbc.has(one.value));
    if (withheld.length > 0 && !hasOwnSetting) {
      this.warnOfPlainText(reachesOther ? 'may reach another PostgreSQL' : 'has CAs of its own');
    }
    const excluded = [...stated.map(({ name }) => name), ...withheld];
    const added = all.filter(({ name }) => !excluded.includes(name));
    const alias = added.filter(({ name }) => name === MODE && !excluded.includes(MODE_ALIAS))
      .map((mode) => ({ ...mode, name: MODE_ALIAS }));
    return [...added, ...alias, ...this.withVerifyingJdbc(kept)];
  }

  /** A server with `tls` has a fixed `sslmode`, and refuses such a client instead. */
  private warnOfPlainText(cause: string): void {
    const open = this.databases.find(({ facts }) => facts.entries.sslmode === undefined);
    if (open !== undefined) {
      warnNow(this.owner, 'unencrypted-connection', `it gets no ${MODE}, because it ${cause}, so drivers for Node.js `
        + `reach ${open.facts.entries.host} in plain text, and others don't verify it: `
        + 'pass the entries sslmode and ca-file to the driver, or set tls: ServerTls.generated() to refuse plain text');
    }
  }

  /** JDBC reads none of these, so its URL gets a query, unless another variable adds one. */
  private withVerifyingJdbc(env: k8s.EnvVar[]): k8s.EnvVar[] {
    return env.flatMap((variable) => {
      const { name, value } = variable;
      const facts = this.withJdbc.get(value);
      const isExtended = env.some((other) => other.value?.includes(`$(${name})?`));
      if (facts === undefined || isExtended) {
        return [variable];
      }
      const mode = `${name}_SSLMODE`;
      const url = `${value}?sslmode=$(${mode})&sslrootcert=${mountedCaFile(facts.mountedCa!)}`;
      return [fromSecret(mode, facts.authority!.secret, VERIFICATION), { name, value: url }];
    });
  }
}

function fromSecret(name: string, secret: string, key: string, optional?: true): k8s.EnvVar {
  return { name, valueFrom: { secretKeyRef: { name: secret, key, ...optional && { optional } } } };
}

function extended(container: k8s.Container, mounts: k8s.VolumeMount[], args: string[]): k8s.Container {
  const own = container.volumeMounts ?? [];
  const added = mounts.filter(({ mountPath }) => !own.some((other) => other.mountPath === mountPath));
  return { ...container, command: [...container.command!, ...args], volumeMounts: [...own, ...added] };
}
