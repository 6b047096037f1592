import { Chart } from 'cdk8s';
import { Construct } from 'constructs';
import { Check, atSynthesis, pickBy, quote, warnNow } from '../../core';
import { Kube, emit } from '../../core/manifest';
import { FileSource, emitFiles, knownKeys } from '../config';
import { authorityEntries } from './authority';
import { BindingContent, CA_CERTIFICATE, SecretEntries, mountedCaFile } from './binding';
import { derivedEntries } from './derived-entries';
import { externalBinding } from './external/binding-options';
import { Peer } from './peer';
import { ALL_PORTS } from './policy-rule';
import type { Target } from './target';

/** Both sides know only the other's name and namespace, so their NetworkPolicies select pods by this label. */
export const INSTANCE_LABEL = 'app.kubernetes.io/instance';

/** Stands for the client's folder of the binding, which the owner doesn't know. */
const FOLDER = '/bindings/*';
const RBAC = 'rbac.authorization.k8s.io';

/** A workload that may use a connection. */
export interface AllowedClient {
  readonly name: string;
  readonly namespace: string;
  readonly serviceAccount?: string;
}

/** The name of the owner's ConfigMap, Role and RoleBinding. `complete_binding.py` of any version relies on it. */
function grantName(owner: string, { name, namespace }: AllowedClient): string {
  return `${owner}.for.${name}.${namespace}`;
}

/** The client's side. Only the owner knows the ports, and its NetworkPolicy opens no others. */
export function toShared(name: string, namespace: string, ca?: FileSource): Target {
  const what = 'Connection.shared()';
  return {
    name,
    reach: (check, client) => {
      check.all(() => check.dnsLabel(`${what}: name`, name), () => check.namespace(`${what}: namespace`, namespace));
      const own = externalBinding({ check, client, what }, { 'shared-by': `${namespace}/${name}` }, {}, ca);
      return {
        ports: [ALL_PORTS],
        destination: Peer.pods({ [INSTANCE_LABEL]: name }, namespace),
        facts: { ...own, sharedBy: { name, namespace } },
      };
    },
  };
}

/** The owner's side: opens the ports to the client's pods, and lets its ServiceAccount read this one binding. */
export function allowClient(target: Target, client: AllowedClient): void {
  if (target.owner === undefined) {
    throw new Error(`[] allowClient: the connection ${quote(target.name)} isn't of a construct of this app: `
      + 'call it in the app of the owner');
  }
  const { scope, networkPolicy, networkPolicy: { _workloadLabels: labels } } = target.owner;
  const { name, namespace, serviceAccount = name } = client;
  const check = new Check(scope);
  check.all(
    () => check.dnsLabel('allowClient: name', name),
    () => check.namespace('allowClient: namespace', namespace),
    () => client.serviceAccount === undefined || check.objectName('allowClient: serviceAccount', serviceAccount),
    () => check.that(serviceAccount !== 'default',
      'allowClient would let all pods with the ServiceAccount \'default\' read the binding: name that of the client'),
    () => check.that(Chart.of(scope).namespace !== undefined,
      'allowClient: clients need the namespace in the host name, but the chart has none: set its namespace'),
  );
  const id = `Client-${name}.${namespace}`;
  check.that(scope.node.tryFindChild(id) === undefined,
    `allowClient: '${name}' of the namespace '${namespace}' has a connection to it already: give each client only one`);
  const { ports, facts } = target.reach(check, scope);
  check.should(facts!.harm === undefined, 'shared-account-unlimited',
    `allowClient gives '${name}' of the namespace '${namespace}' ${facts!.harm}`);
  const offer = offerOf(facts!);
  atSynthesis(scope, () => offer.secrets.forEach((secret) => warnOfOtherKeys(scope, client, secret)));

  networkPolicy._allow('from', Peer.pods({ [INSTANCE_LABEL]: name }, namespace), ports);
  const grant = new Construct(scope, id);
  const metadata = { name: grantName(labels.pod[INSTANCE_LABEL], client), labels: labels.all };
  emitFiles(grant, 'ConfigMap', metadata.name, labels, { 'offer.json': `${JSON.stringify(offer, undefined, 2)}\n` });
  const readable = [...offer.secrets, ...offer.authority ? [offer.authority] : []];
  const rules = Object.entries({ configmaps: [metadata.name], secrets: readable.map((secret) => secret.name) })
    .filter(([, names]) => names.length > 0)
    .map(([resource, resourceNames]) => ({ apiGroups: [''], resources: [resource], resourceNames, verbs: ['get'] }));
  emit(grant, 'Role', Kube.Role, { metadata, props: { rules }, fields: ['rules'] });
  const props = {
    roleRef: { apiGroup: RBAC, kind: 'Role', name: metadata.name },
    subjects: [{ kind: 'ServiceAccount', name: serviceAccount, namespace }],
  };
  emit(grant, 'RoleBinding', Kube.RoleBinding, { metadata, props, fields: Object.keys(props) });
}

/** A Role can't be limited to some keys of a Secret. */
function warnOfOtherKeys(scope: Construct, client: AllowedClient, { name, keys }: SecretEntries): void {
  // a URI repeats the login
  const offered = [...Object.values(keys), ...keys.username === undefined ? [] : ['uri']];
  const others = [...knownKeys(scope, name)].filter((key) => !offered.includes(key)).sort();
  if (others.length > 0) {
    warnNow(scope, 'shared-secret-has-other-keys',
      `allowClient lets '${client.name}' of the namespace '${client.namespace}' read the whole Secret '${name}', `
      + `which also has ${others.join(', ')}: give the shared credentials a Secret of their own`);
  }
}

/** What `complete_binding.py` reads. */
interface Offer extends Pick<BindingContent, 'entries' | 'secrets'> {
  readonly templates: BindingContent['entries'];
  readonly needsCa: boolean;
  /** The entries for a client that gives its drivers the CA. Any other would be locked out by them. */
  readonly authority?: SecretEntries;
}

/** The Secret of a declared certificate also has the server's private key, so the offer leaves it out. */
function offerOf(facts: BindingContent): Offer {
  const { mountedCa, server } = facts;
  // a generated URI has the path of the CA in the owner's pods
  const isKept = (entry: string): boolean => server === undefined || entry !== 'uri';
  const secrets = facts.secrets.map(({ name, keys }) => ({ name, keys: pickBy(keys, isKept) }));
  const moved = (text: string): string =>
    mountedCa === undefined ? text : text.replace(mountedCaFile(mountedCa), `${FOLDER}/${CA_CERTIFICATE}`);
  const [entries, templates] = [facts.entries, derivedEntries({ ...facts, secrets }, FOLDER)]
    .map((texts) => Object.fromEntries(Object.entries(texts).map(([entry, text]) => [entry, moved(text)])));
  const readable = secrets.filter(({ name }) => name !== mountedCa);
  const authority = authorityEntries(facts);
  return { entries, templates, secrets: readable, needsCa: mountedCa !== undefined, authority };
}
