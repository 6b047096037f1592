import { Size } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { Check, Labels, sizeQuantity } from '../core';
import { Names } from '../core/manifest';
import { ContainerKind, HelperOptions, Mount, resolveResources } from '../pod';
import { emitFiles, entryPoints, withImports } from '../pod/config';
import {
  BindingOfClient, NetworkPolicy, SERVICE_BINDING_ROOT, apiServerOf, bindingName, derivedEntries, pluginOf,
} from '../pod/network';
import { TOKEN_PATH, tokenSources } from './api-token';
import { markReloadable } from './reloadable';
import { emitRights } from './service-account';
import { fixedPythonImage, pythonOf } from './tools-image';

/** How the API server and the NetworkPolicies of other namespaces know the pods of a workload. */
export interface PodIdentity {
  readonly serviceAccount: string;
  /** The label `app.kubernetes.io/instance`. */
  readonly instance?: string;
}

interface BindingCompletionProps {
  readonly binding: BindingOfClient;
  /** The entries that variables read from the Secret. */
  readonly variables: string[];
  readonly labels: Labels;
  readonly identity: PodIdentity;
  readonly networkPolicy: NetworkPolicy;
  /** Whether the pod is of a Job that would run again with another image. */
  readonly keepsTemplate?: boolean;
  /** Whether the pod takes the CA of a server in another namespace. The Secret then has its variables. */
  readonly verifies: boolean;
}

const TOOL: ContainerKind = { kind: 'tools', cpu: '20m', cpuLimit: '500m', memory: Size.mebibytes(64) };
const TOOLS_PATH = '/etc/binding';
/** Where the program reads the entries that the manifests provide. */
const SOURCE_PATH = '/etc/binding-source';
/** Twice the limit of a Secret. */
const FETCHED_SIZE = Size.mebibytes(2);

/** Rejects pods that can't complete a binding safely. */
export function checkIdentity(check: Check, { folder, facts }: BindingOfClient, identity: PodIdentity): void {
  check.that(identity.serviceAccount !== 'default',
    `connectTo('${folder}') would let all pods with the ServiceAccount 'default' read the credentials: `
    + 'give the pods a ServiceAccount of their own');
  check.that(facts.sharedBy === undefined || identity.instance !== undefined,
    `connectTo('${folder}'): the owner selects clients by the label app.kubernetes.io/instance: add it to the pods`);
}

/**
 * An init container that completes a binding. It percent-encodes a password for a URI, which Kubernetes can't, and
 * fetches a binding from another namespace. Variables read the results from a Secret that it writes: the kubelet
 * resolves them only when their container starts.
 */
export class BindingCompletion extends Construct {
  public readonly container: HelperOptions;
  public readonly volumes: k8s.Volume[];
  /** The volume with the files of a fetched binding. */
  public readonly fetchedVolume?: string;

  public constructor(scope: Construct, id: string, private readonly props: BindingCompletionProps) {
    super(scope, id);
    const { binding, binding: { folder, facts }, keepsTemplate } = props;
    const [tools, path] = [`${bindingName(binding)}.tools`, `${SERVICE_BINDING_ROOT}/${folder}`];
    this.emitTools(tools, path);
    this.allowSecret(tools);
    this.allowApiServer();
    this.volumes = [
      { name: `bind-${folder}`, configMap: { name: tools } },
      { name: `token-${folder}`, projected: { sources: tokenSources(), defaultMode: 0o440 } },
    ];
    const mounts: Mount[] = [
      { volume: `bind-${folder}`, path: TOOLS_PATH, readOnly: true },
      { volume: `token-${folder}`, path: TOKEN_PATH, readOnly: true },
      { volume: `binding-${folder}`, path: SOURCE_PATH, readOnly: true },
    ];
    if (facts.sharedBy !== undefined) {
      const volume = this.fetchedVolume = `fetched-${folder}`;
      this.volumes.push({ name: volume, emptyDir: { medium: 'Memory', sizeLimit: sizeQuantity(FETCHED_SIZE) } });
      mounts.push({ volume, path });
    }
    this.container = {
      name: `bind-${folder}`,
      role: 'first',
      sharesAll: false,
      image: keepsTemplate ? fixedPythonImage(scope) : pythonOf(scope).image,
      command: ['python3', `${TOOLS_PATH}/complete_binding.py`, `${TOOLS_PATH}/binding.json`],
      mounts,
      resources: resolveResources(scope, undefined, TOOL, { prop: `resources of bind-${folder}` }),
    };
  }

  /** Its name is fixed, so that an update of the library restarts no app and runs no Job again. */
  private emitTools(name: string, folder: string): void {
    const { binding, binding: { facts }, variables, labels, identity, verifies } = this.props;
    const settings = {
      source: SOURCE_PATH,
      folder,
      templates: derivedEntries(facts, folder),
      variables: [...new Set(variables)].sort(),
      secret: bindingName(binding),
      configMap: name,
      sharedBy: facts.sharedBy && { ...facts.sharedBy, ...identity },
      verifies: verifies || undefined,
    };
    markReloadable(emitFiles(this, 'Tools', name, labels, withImports({
      ...entryPoints('jobs', 'complete_binding'),
      'binding.json': `${JSON.stringify(settings, undefined, 2)}\n`,
    })));
  }

  private allowSecret(configMap: string): void {
    const { binding, variables, labels, identity, verifies } = this.props;
    const name = bindingName(binding);
    if (variables.length > 0 || verifies) {
      Names.of(this).claim(this, { kind: 'core/Secret', name, creator: 'an init container creates' });
      emitRights(this, name, labels, [
        // the owner of the Secret, so that it is deleted with the connection
        { apiGroup: '', resource: 'configmaps', verbs: ['get'], names: [configMap] },
        // server-side apply creates the Secret, so `create` can be limited to its name
        { apiGroup: '', resource: 'secrets', verbs: ['create', 'patch'], names: [name] },
      ], identity.serviceAccount);
    }
  }

  private allowApiServer(): void {
    const { networkPolicy, binding: { folder } } = this.props;
    const { cidrs, ports } = apiServerOf(this);
    networkPolicy._allowApiServer();
    new Check(this.node.scope!).should(cidrs !== undefined || pluginOf(this).hasEntities === true, 'api-server-unknown',
      `connectTo('${folder}') needs the API server when a pod starts, and without its addresses, the pods may connect `
      + `to ports ${ports.join(' and ')} of any address: set apiServer in PatternDefaults`);
  }
}
