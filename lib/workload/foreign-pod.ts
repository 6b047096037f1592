import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { containersOf } from '../analysis/objects';
import { Check, Defaults, mirrored, tidy } from '../core';
import {
  ConnectionProxy, DEFAULT_USER, HelperOptions, ImagePull, Mount, PULL, USER_IDS, UserIds, checkContainer, escapeVariable, renderContainer,
  usePullSecrets,
} from '../pod';
import { INSTANCE_LABEL } from '../pod/network';
import type { PodIdentity } from './binding-completion';
import type { BoundPod } from './connector';
import type { GatedPod } from './workload';
import type { TakenAddresses } from './proxy-choice';

/** A pod template in a manifest. */
interface Template {
  readonly metadata?: { readonly labels?: { [key: string]: string } };
  readonly spec: any;
}

/** Returns the pod template of a manifest, if it has one. For a Pod, returns its metadata and spec. */
export function templateOf({ kind, metadata, spec }: any): Template | undefined {
  const template = kind === 'Pod' ? { metadata, spec } : spec?.jobTemplate?.spec?.template ?? spec?.template;
  return Array.isArray(template?.spec?.containers) ? template : undefined;
}

/** The variables, volumes and mounts that are added to the pods of a `ForeignWorkload`. */
export class ForeignPod implements BoundPod, GatedPod {
  private readonly check: Check;
  private readonly proxies: ConnectionProxy[] = [];
  private readonly helpers: HelperOptions[] = [];
  private readonly env: k8s.EnvVar[] = [];
  private readonly volumes: k8s.Volume[] = [];
  private readonly mounts: Mount[] = [];
  private readonly gates: (() => k8s.EnvVar)[] = [];
  private readonly changes: ((spec: k8s.PodSpec) => k8s.PodSpec)[] = [];
  private pullSecrets: string[] = [];

  /** `read` renders the original manifest. `containers` names the containers that get the bindings, by default all. */
  public constructor(private readonly scope: Construct, private readonly read: () => any, private readonly containers?: string[]) {
    this.check = new Check(scope);
  }

  /** That of the first container that gets the bindings. */
  public get image(): string | undefined {
    return this.selectedContainers(this.read())[0]?.image;
  }

  /** The volumes that were added. */
  public get volumeNames(): string[] {
    return this.volumes.map(({ name }) => name);
  }

  public get identity(): PodIdentity {
    const { metadata, spec } = templateOf(this.read())!;
    return { serviceAccount: spec.serviceAccountName || 'default', instance: metadata?.labels?.[INSTANCE_LABEL] };
  }

  public get takenAddresses(): TakenAddresses {
    const { spec } = templateOf(this.read())!;
    return {
      ports: containersOf(spec).flatMap(({ ports }) => ports ?? []).map(({ containerPort }) => containerPort),
      hosts: (spec.hostAliases ?? []).flatMap(({ hostnames }: k8s.HostAlias) => hostnames ?? []),
    };
  }

  public checkEnv(variables: k8s.EnvVar[]): void {
    this.selectedContainers(this.read()).forEach(({ env = [] }) => this.checkAgainst(env, variables));
    this.checkAgainst(this.env, variables);
  }

  public addEnv(variables: k8s.EnvVar[]): void {
    this.env.push(...variables.filter(({ name }) => !this.env.some((other) => other.name === name)));
  }

  public addVolume(volume: k8s.Volume, mount?: Mount): void {
    this.volumes.push(volume);
    this.mounts.push(...mount ? [mount] : []);
  }

  public addHelper(helper: HelperOptions): void {
    this.helpers.push(helper);
    this.pullSecrets = usePullSecrets(this.scope, Defaults.of(this.scope).each<ImagePull>('imagePull'));
  }

  public addProxy(proxy: ConnectionProxy): void {
    this.proxies.push(proxy);
    this.addHelper(proxy.container);
  }

  public adjust(change: (spec: k8s.PodSpec) => k8s.PodSpec): void {
    this.changes.push(change);
  }

  public addGate(name: string, produce: () => k8s.EnvVar): void {
    this.checkEnv([{ name }]);
    this.gates.push(produce);
  }

  /** Returns the manifest with the additions. Checks for conflicts again, because the user may have patched it since `connectTo`. */
  public addTo(manifest: any): any {
    if (this.volumes.length + this.gates.length + this.proxies.length === 0) {
      return manifest;
    }
    const env = [...this.env.map(escapeVariable), ...this.gates.map((produce) => produce())];
    const copy = JSON.parse(JSON.stringify(manifest));
    const { spec } = templateOf(copy)!;
    const { fsGroup } = spec.securityContext ?? {};
    const existing: any[] = spec.volumes ?? [];
    const taken = this.volumes.find(({ name }) => existing.some((other) => other.name === name));
    this.check.that(taken === undefined, `its pods have a volume '${taken?.name}' already: connect under another name`);
    // without an fsGroup, a non-root user can only read world-readable files
    spec.volumes = [...existing, ...this.volumes.map((volume) => fsGroup === undefined ? readableByAll(volume) : volume)];
    for (const container of this.selectedContainers(copy)) {
      this.checkAgainst(container.env ?? [], env);
      const own = (container.env ?? []).filter((variable: any) => !env.some(({ name }) => name === variable.name));
      // first, because the container's own variables may refer to them
      container.env = [...env, ...own];
      container.volumeMounts = [...container.volumeMounts ?? [], ...this.mounts.map((mount) => this.mountIn(container, mount))];
    }
    this.helpers.forEach((helper) => this.prepend(spec, helper));
    this.changes.forEach((change) => Object.assign(spec, change(spec)));
    for (const proxy of this.proxies) {
      const { hostAliases, initContainers } = proxy.redirect(this.check, spec);
      Object.assign(spec, { hostAliases, initContainers: tidy(initContainers, false) });
    }
    return copy;
  }

  private prepend(spec: any, helper: HelperOptions): void {
    const defaults = Defaults.of(this.scope);
    const { image } = mirrored(helper.image, defaults.each('registryMirrors'));
    const { policy = PULL.policy } = defaults.each<ImagePull>('imagePull');
    for (const name of this.pullSecrets.filter((secret) => !spec.imagePullSecrets?.some((own: any) => own.name === secret))) {
      spec.imagePullSecrets = [...spec.imagePullSecrets ?? [], { name }];
    }
    // the image names its user without a number, and the pod may have no user, or root
    const securityContext = USER_IDS.of(this.scope) === UserIds.ASSIGNED ? {} : { runAsUser: DEFAULT_USER };
    const checked = checkContainer(this.check, { ...helper, image, securityContext }, policy);
    const restartPolicy = helper.role === 'sidecar' ? 'Always' : undefined;
    spec.initContainers = [tidy({ ...renderContainer(checked, [], []), restartPolicy }, true), ...spec.initContainers ?? []];
  }

  private mountIn({ name, volumeMounts = [] }: any, { volume, path, readOnly }: Mount): object {
    this.check.that(!volumeMounts.some(({ mountPath }: any) => mountPath === path), `its container '${name}' has a mount at '${path}' already: connect under another name`);
    return { name: volume, mountPath: path, readOnly };
  }

  private selectedContainers(manifest: any): any[] {
    const all: any[] = templateOf(manifest)?.spec.containers ?? [];
    const names = all.map(({ name }) => name);
    const unknown = this.containers?.find((name) => !names.includes(name));
    this.check.that(unknown === undefined, `its pods have no container '${unknown}': use some of ${names.join(', ')}`);
    return all.filter(({ name }) => this.containers?.includes(name) ?? true);
  }

  private checkAgainst(known: any[], variables: k8s.EnvVar[]): void {
    for (const variable of variables) {
      const other = known.find(({ name }) => name === variable.name);
      this.check.that(other === undefined || JSON.stringify(other) === JSON.stringify(variable),
        `the variable ${variable.name} is set already, to something else: use another name`);
    }
  }
}

function readableByAll(volume: k8s.Volume): k8s.Volume {
  return volume.projected ? { ...volume, projected: { ...volume.projected, defaultMode: 0o444 } } : volume;
}
