import { Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { BindingContent, CA_CERTIFICATE, SecretEntries, mountedCaFile } from './binding';
import type { NetworkPolicy } from './network-policy';
import { Peer } from './peer';
import type { OpenPort } from './port-aliases';
import { INSTANCE_LABEL } from './sharing';
import type { Backend, Target } from './target';

/** The pods of a construct, as the target of a connection. */
export interface PodTarget {
  readonly scope: Construct;
  readonly name: string;
  readonly selector: { [key: string]: string };
  /** The container ports: NetworkPolicies don't match the ports of a Service. */
  readonly ports: OpenPort[];
  readonly networkPolicy: NetworkPolicy;
  readonly facts: PodBinding;
  readonly served?: Backend;
}

/** The connection details of the pods. */
interface PodBinding extends Omit<BindingContent, 'secrets'> {
  /** The Secret with the credentials, in the namespace of the pods. */
  readonly secret?: Credentials;
}

/** A Secret that holds `username` and `password`, and `uri` if it was generated. */
interface Credentials {
  readonly name: string;
  readonly generated: boolean;
  /** Whether its `uri` belongs to other pods. */
  readonly withoutUri?: boolean;
  /** The key with the URI of these pods. Defaults to `uri`. */
  readonly uriKey?: string;
}

/** A target whose NetworkPolicy gets an ingress rule for each client. */
export function toPods({ scope, name, selector, ports, networkPolicy, facts, served }: PodTarget): Target {
  const { namespace } = Chart.of(scope);
  return {
    name,
    served,
    owner: { scope, networkPolicy },
    reach: (check, client, networkOnly = false) => {
      const from = Chart.of(client).namespace;
      check.that(namespace === from || (namespace !== undefined && from !== undefined),
        `connectTo('${name}') connects two charts, but only one has a namespace: set a namespace for both`);
      check.that((facts.secret ?? facts.mountedCa) === undefined || namespace === from || networkOnly,
        () => `connectTo('${name}') needs a Secret of the namespace '${namespace}', which pods in '${from}' can't mount: `
        + `call allowClient(name, '${from}') of this connection, and connect to `
        + `Connection.shared('${networkPolicy._workloadLabels.pod[INSTANCE_LABEL]}', '${namespace}')`);
      return {
        ports,
        destination: Peer.pods(selector, namespace === from ? undefined : namespace),
        targetSide: { networkPolicy, from: (labels) => Peer.pods(labels, namespace === from ? undefined : from) },
        facts: withCa({ ...facts, secrets: facts.secret === undefined ? [] : [entriesOf(facts.secret)] }),
      };
    },
  };
}

function withCa(facts: BindingContent): BindingContent {
  const { mountedCa: name, entries, secrets } = facts;
  return name === undefined ? facts : {
    ...facts,
    entries: { ...entries, 'ca-file': mountedCaFile(name) },
    secrets: [...secrets, { name, keys: { [CA_CERTIFICATE]: CA_CERTIFICATE } }],
  };
}

/** In an existing Secret, `uri` is optional. */
function entriesOf({ name, generated, withoutUri, uriKey: uri = 'uri' }: Credentials): SecretEntries {
  const credentials = { username: 'username', password: 'password' };
  if (withoutUri) {
    return { name, keys: credentials };
  }
  return generated ? { name, keys: { ...credentials, uri } } : { name, keys: credentials, optional: { uri } };
}
