import { ApiObject, Duration, Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { AppConfig, Configuration, PlainText, renderEnvFrom } from '../pod/config';
import { Attempt, CONTENT, Check, Labels, attempt, digest } from '../core';
import { setPropHints } from '../core/manifest';
import {
  AS_BUILT_LIMITS, ContainerKind, ContainerPort, Mount, PodClaim, PodOptions, PodTemplate, ResolvedHealth, ResolvedHelper, ResolvedLifecycle,
  ResolvedPort, ResolvedResources, ResolvedSecurity, USER_NAME, Volumes, applyMetadata, checkCommand, checkPull, checkScheduling, homeOf,
  mountConfigurations, renderContainerSecurity, resolveDns, resolveHelpers, resolveLifecycle, resolveResources, resolveSecurity,
  withMemoryOf, zonesOf,
} from '../pod';
import { HAS_FIXED_TEMPLATE, NetworkPolicy, WORKLOAD_NAME } from '../pod/network';
import { SHARES_FOLDERS } from '../pod/storage';
import { Account, AdoptedPods, ProgramPodProps, ResolvedAccount, TMP_SIZE, checkAdoptedPods } from '../workload';
import { completePods } from './complete-pods';
import { GROW_TMP } from './exposure';
import { FolderNode } from './folder-node';
import { reviewPod } from './pod-review';
import { checkProcessProps, checkReferences, warnOfContainers } from './program-checks';
import type { ProgramProps } from './program-props';
import { propHints } from './prop-hints';

/** The settings that depend on the construct that runs the app. */
export interface ProgramRole {
  /** The `component` label, which is part of the selector: `web`, `worker`, … */
  readonly component: string;
  /** The characters to reserve for the suffixes of derived names. */
  readonly reserved: number;
  /** The default `preStop` sleep. */
  readonly preStopSleep: Duration;
  /** Whether recreated pods keep their names, as in a StatefulSet. */
  readonly hasStableNames?: boolean;
  /** Whether other pods may use its folders at the same time. */
  readonly sharesFolders?: boolean;
  /** Whether it is a `OneOffJob`, whose ConfigMap names and requests are part of the name of its Job. */
  readonly isOneOff?: boolean;
  /** Whether its whole template has the stored format of a `OneOffJob`, which would run again with another. */
  readonly keepsTemplate?: boolean;
  /** The existing pods to adopt. */
  readonly adopted?: AdoptedPods;
  /** The default resources of the main container. Defaults to those of `programs`. */
  readonly container?: ContainerKind;
}

/** The workload that runs an app. */
interface Workload extends Construct {
  readonly pod: PodTemplate;
  readonly networkPolicy: NetworkPolicy;
  exempt(): void;
}

const TMP = '/tmp';
const PROGRAM: ContainerKind = { kind: 'programs', cpu: '100m', cpuLimit: '1', memory: Size.mebibytes(256) };
/** Stand-ins for invalid props, so that the props which use them can still be checked. They are never rendered. */
const PLACEHOLDER = { labels: { instance: 'invalid', component: 'invalid', partOf: 'invalid' }, image: 'invalid:0' };

/**
 * Validates `ProgramProps`, and turns them into the pod settings of a workload. The constructor doesn't throw: call `validate` together with the
 * checks of the construct's other props.
 */
export class Program {
  public readonly name: string;
  public readonly labels: Labels;
  /** Checks strings for secrets before they are written to the YAML. */
  public readonly plain: PlainText;
  /** The requests and limits of the main container. */
  public readonly resources: Attempt<ResolvedResources>;
  public readonly folderNode: FolderNode;

  private readonly check: Check;
  private readonly attempts: Attempt<unknown>[] = [];
  private readonly volumes: Volumes;
  private readonly security: Attempt<ResolvedSecurity>;
  private readonly lifecycle: Attempt<ResolvedLifecycle>;
  private readonly account: Attempt<ResolvedAccount | undefined>;
  private readonly configuration: Attempt<Configuration>;
  private readonly envFrom: Attempt<k8s.EnvFromSource[]>;
  private readonly sharedConfigurations: Attempt<Configuration[]>;
  private readonly mounts: Attempt<Mount[]>;
  private readonly helpers: Attempt<ResolvedHelper[]>;
  private readonly podOptions: Attempt<PodOptions>;
  /** The result of `workload`. */
  private pods?: ProgramPodProps;

  public constructor(private readonly scope: Construct, id: string, private readonly props: ProgramProps, private readonly role: ProgramRole) {
    const check = this.check = new Check(scope);
    const name = this.name = props.name ?? id;
    WORKLOAD_NAME.set(scope, name);
    HAS_FIXED_TEMPLATE.set(scope, role.keepsTemplate === true);
    SHARES_FOLDERS.set(scope, role.sharesFolders === true);
    const labels = this.labels = this.attempt(() => this.resolveLabels()).ifValid ?? new Labels(scope, PLACEHOLDER.labels);
    const plain = this.plain = this.attempt(() => new PlainText(check, props.noSecrets ?? {})).ifValid
      ?? PlainText.withoutReasons(check, props.noSecrets);
    this.attempt(() => checkCommand(check, plain, '', props.command, props.args));
    this.account = this.attempt(() => this.resolveAccount());
    this.security = this.attempt(() => resolveSecurity(scope, 'security', props.security));
    this.lifecycle = this.attempt(() => this.resolveLifecycle());
    this.configuration = this.attempt(() => new Configuration(scope, { name: `${name}-files`, labels, hasFixedName: role.isOneOff }, props, plain));
    const envFrom = this.attempt(() => renderEnvFrom(scope, 'envFrom', props.envFrom));
    this.attempt(() => checkProcessProps(check, props));
    this.sharedConfigurations = this.attempt(() => this.resolveSharedConfigurations());
    const sharedEnvFrom = () => this.sharedConfigurations.isValid ? (props.config ?? []).flatMap(({ _envFrom }) => _envFrom) : [];
    this.envFrom = attempt(() => [...sharedEnvFrom(), ...envFrom.get()]);
    this.volumes = new Volumes(scope, role.hasStableNames === true);
    this.folderNode = new FolderNode(scope, this.volumes);
    this.mounts = this.attempt(() => this.volumes.mounts('volumes', props.volumes ?? {}));
    this.helpers = this.attempt(() => this.resolveHelpers());
    this.resources = this.attempt(() => this.resolveResources());
    this.attempt(() => this.volumes.checkLimits(this.resources.get()));
    this.podOptions = this.attempt(() => this.resolvePodOptions());
    setPropHints(scope, () => propHints(this.containerName));
  }

  /** Throws one error with the problems of all props. */
  public validate(): void {
    this.check.each(this.attempts, ({ get }) => get());
  }

  /** The ports of the sidecars. */
  public get helperPorts(): ResolvedPort[] {
    return this.helpers.get().flatMap(({ options }) => options.ports ?? []);
  }

  /** Returns the ports that the probes of the main container can use. */
  public probedPorts(own: ContainerPort[]): ContainerPort[] {
    return [...own, ...this.helpers.isValid ? this.helperPorts : []];
  }

  /** The prop of a volume that only one pod can mount, if there is one. */
  public get exclusiveVolume(): string | undefined {
    return this.volumes.exclusiveVolume;
  }

  /** The zones that the pods may run in. Undefined for all zones. */
  public get zones(): string[] | undefined {
    return zonesOf(this.scope, this.podOptions.get().scheduling?.zones);
  }

  /** The volume claim templates. */
  public get claims(): PodClaim[] {
    // throws if the list is incomplete
    this.check.all(this.mounts.get, this.helpers.get);
    return this.volumes.claims;
  }

  /** Returns the props of the workload, with these ports and probes. Completes the check for secrets, so call it last. */
  public workload(ports: ContainerPort[], { startup, readiness, liveness, exemptions }: ResolvedHealth): ProgramPodProps {
    this.validate();
    this.plain.done();
    const { image, command, args, metadata, volumes, workingDir, stdin, tty, security = {} } = this.props;
    const { user, group, supplementalGroups, writableRoot } = this.security.get();
    const { preStop, postStart, graceSeconds } = this.lifecycle.get();
    // a role with its own container runs a known program, which needs no home directory
    const homeFor = (id = user) => this.role.container ? undefined : homeOf(id);
    const pods: ProgramPodProps = this.pods = {
      name: this.name,
      labels: this.labels,
      isAdopted: this.role.adopted !== undefined,
      podAnnotations: metadata?.podAnnotations,
      pod: { group, supplementalGroups, userName: security.passwdFile ? USER_NAME : undefined, ...this.podOptions.get() },
      user,
      terminationGrace: Duration.seconds(graceSeconds),
      account: this.account.get(),
      helpers: this.helpers.get().map(({ options }) => ({ home: homeFor(options.securityContext?.runAsUser), ...options }))
        .map((helper) => this.role.isOneOff ? helper : withMemoryOf({ image, resources: this.resources.get() }, helper)),
      changeablePorts: [...ports, ...this.helperPorts.map((port) => ({ ...port, isOfSidecar: true }))],
      longRunning: this.role.component === 'job' ? undefined : {
        ports: [...ports, ...this.helperPorts].map(({ port }) => port),
        hosts: this.podOptions.get().dns?.hostAliases?.flatMap(({ hostnames = [] }) => hostnames) ?? [],
      },
      ownTmp: volumes?.[TMP] !== undefined,
      exemptions,
      container: {
        name: this.containerName,
        env: this.configuration.get().env,
        resources: this.resources.get(),
        ports: ports.length > 0 ? ports : undefined,
        sidecarPorts: this.helperPorts.map((port) => ({ ...port, isOfSidecar: true })),
        envFrom: this.envFrom.get(),
        home: homeFor(),
        asBuilt: security.asBuilt,
        securityContext: renderContainerSecurity(security),
        image, command, args, workingDir, stdin, tty, preStop, postStart, writableRoot, startup, readiness, liveness,
      },
    };
    warnOfContainers(this.check, this.props, pods, this.sharedConfigurations.get().flatMap(({ env }) => env));
    return pods;
  }

  /** Adds the shared variables, the volumes and the files to the pod template. */
  public addTo(workload: Workload): void {
    const { pod } = workload;
    const shared = this.sharedConfigurations.get();
    shared.forEach(({ env }) => pod.addEnv(env));
    this.volumes.addTo(pod);
    this.mounts.get().forEach((mount) => pod.addMount(mount));
    const ofHelpers = this.helpers.get().map(({ configuration }) => configuration);
    const mounted = mountConfigurations(pod, [this.configuration.get(), ...shared], ofHelpers, this.role.isOneOff);
    if (mounted.some(({ configMap }) => configMap !== undefined)) {
      pod.addAnnotations(() => ({ [CONTENT]: digest(mounted.map((configuration) => configuration.digest())) }));
    }
    checkReferences(this.scope, pod, ApiObject.of(workload));
    reviewPod(this.scope, {
      pod, pods: this.pods!, policy: workload.networkPolicy, isKnown: this.role.container !== undefined,
      configurations: [this.configuration.get(), ...shared, ...ofHelpers],
      volumes: new Map(this.mounts.get().map((mount) => [mount.path, this.volumes.sourceOf(mount)])),
    });
    this.letTmpGrow(workload);
    this.folderNode.addTo(ApiObject.of(workload), this.props.scheduling, this.keepsTemplate);
    const helpers = this.helpers.get().map(({ options }) => options.name);
    completePods(this.scope, ApiObject.of(workload), {
      containers: this.role.container ? helpers : [this.containerName, ...helpers],
      probed: this.role.component === 'job' ? undefined : this.containerName,
      passwdFile: this.props.security?.passwdFile,
      fsGroup: this.props.security?.fsGroup,
      keepsTemplate: this.keepsTemplate,
    });
    workload.exempt();
  }

  /** Whether the pod template has the stored format of a `OneOffJob`. */
  public get keepsTemplate(): boolean {
    return this.role.keepsTemplate === true;
  }

  /** The name of the main container. */
  public get containerName(): string {
    return this.role.adopted?.containerName ?? this.name;
  }

  private attempt<T>(step: () => T): Attempt<T> {
    const result = attempt(step);
    this.attempts.push(result);
    return result;
  }

  /** An Ingress can be added later, and its uploads count like a scratch volume. */
  private letTmpGrow({ pod, networkPolicy }: Workload): void {
    const { ownTmp, container: { env = [] } } = this.pods!;
    if (ownTmp || this.role.container || env.some(({ name, value }) => name === 'TMPDIR' && value !== TMP)) {
      return;
    }
    let largest = TMP_SIZE.toKibibytes();
    GROW_TMP.set(networkPolicy, (size) => {
      if (size.toKibibytes() > largest) {
        largest = size.toKibibytes();
        pod.resizeTmp(size, this.resolveResources(Size.kibibytes(this.volumes.scratch.toKibibytes() + largest)));
      }
    });
  }

  private resolveLabels(): Labels {
    const { check, props, role } = this;
    const name = this.attempt(() => check.dnsLabel('name', this.name, role.reserved));
    const version = this.attempt(() => check.image('image', props.image)).ifValid;
    const selector = this.attempt(() => checkAdoptedPods(check, role.adopted)).ifValid?.podLabels;
    const { partOf, labels: extra = {} } = applyMetadata(this.scope, props.metadata);
    check.labels('metadata.labels', extra);
    const instance = name.isValid ? this.name : PLACEHOLDER.labels.instance;
    return new Labels(this.scope, { instance, component: role.component, partOf, version, extra, selector });
  }

  private resolveResources(scratch = this.volumes.scratch): ResolvedResources {
    const { scope, props, role: { container = PROGRAM, isOneOff } } = this;
    const limits = props.security?.asBuilt === undefined ? undefined : AS_BUILT_LIMITS;
    return resolveResources(scope, props.resources, container, { scratch, capsScratchRequest: !isOneOff, limits });
  }

  private resolveAccount(): ResolvedAccount | undefined {
    const { account } = this.props;
    if (account !== undefined) {
      this.check.instance('account', account, Account, 'a factory such as Account.withRights()');
    }
    return account?._resolve(this.check, 'account');
  }

  private resolveLifecycle(): ResolvedLifecycle {
    const lifecycle = resolveLifecycle(this.check, 'lifecycle', this.props.lifecycle, this.role.preStopSleep);
    this.plain.command('lifecycle.preStopCommand', 'preStopCommand', lifecycle.preStop.command ?? []);
    this.plain.command('lifecycle.postStart', 'postStart', lifecycle.postStart ?? []);
    return lifecycle;
  }

  private resolveSharedConfigurations(): Configuration[] {
    const { config = [] } = this.props;
    this.check.list('config', config, (prop, item) => {
      this.check.instance(prop, item, AppConfig, 'new AppConfig()');
      item._check(this.check, this.scope);
    });
    return config.map(({ _configuration }) => _configuration);
  }

  private resolveHelpers(): ResolvedHelper[] {
    const { scope, name, labels, props } = this;
    return resolveHelpers('', props, {
      scope, name, labels,
      image: attempt(() => this.check.image('image', props.image)).isValid ? props.image : PLACEHOLDER.image,
      env: this.configuration.ifValid?.env ?? [],
      files: [this.configuration.ifValid, ...this.sharedConfigurations.ifValid ?? []]
        .flatMap((configuration) => configuration?.files ?? []),
      mounts: this.volumes.mounts.bind(this.volumes),
      envFrom: this.envFrom.ifValid,
      ofImage: { workingDir: props.workingDir, capabilities: this.security.isValid ? props.security?.capabilities : undefined },
      security: this.security.isValid ? props.security ?? {} : {},
      hasFixedNames: this.role.isOneOff,
    }, this.plain);
  }

  private resolvePodOptions(): PodOptions {
    const { check, props } = this;
    const [pull, scheduling, dns] = check.all(
      () => checkPull(check, 'imagePull', props.imagePull),
      () => checkScheduling(check, 'scheduling', props.scheduling),
      () => resolveDns(check, 'dns', props.dns),
    );
    check.that(dns.hostname === undefined || !this.role.hasStableNames, 'dns.hostname is set, but a StatefulSet names each member after its pod: leave it out');
    const { security, shareProcessNamespace, readinessGates } = props;
    return { pull, scheduling, dns, security, shareProcessNamespace, readinessGates };
  }
}
