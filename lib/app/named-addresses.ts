import type { k8s } from 'cdk8s-plus-28';
import { SERVER_SCHEME, SettingAddress, addressesInSetting } from '../analysis/objects';

/** A host that the settings of a container name, and that may be a Service. */
export interface NamedAddress {
  /** The variable, command or file, for messages. */
  readonly source: string;
  /** The first label of the host. */
  readonly name: string;
  readonly namespace?: string;
  /** Undefined if neither the address nor its scheme has one. */
  readonly port?: number;
}

/** The name of a Service, with or without its namespace and the domain of the cluster. */
const SERVICE = /^([a-z][a-z0-9-]*)(?:\.([a-z0-9-]+)(?:\.svc(?:\.cluster\.local\.?)?)?)?$/;
const DEFAULT_PORTS: { [scheme: string]: number } = { http: 80, ws: 80, https: 443, wss: 443 };

/** Returns the addresses of one form that may be Services. With `env`, the sources are its variables. */
export function namedIn(form: SettingAddress['form'], settings: string[][], env?: k8s.EnvVar[]): NamedAddress[] {
  return settings.flatMap(([source, text]) => addressesInSetting(text, env && source, env).flatMap((address) => {
    const [, name, namespace] = SERVICE.exec(address.host) ?? [];
    const [, scheme] = SERVER_SCHEME.exec(address.scheme) ?? [];
    const port = scheme && address.isImplied ? DEFAULT_PORTS[scheme] : address.port;
    return address.form === form && name && (form !== 'url' || scheme) ? { source, name, namespace, port } : [];
  }));
}
