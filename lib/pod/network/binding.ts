import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import { Construct } from 'constructs';
import { emitFiles } from '../config';
import type { Labels } from '../../core';

/** The parent directory of all bindings. @see https://servicebinding.io/spec/core/1.1.0/#workload-projection */
export const SERVICE_BINDING_ROOT = '/bindings';

/** The connection details of a service. */
export interface BindingContent {
  /** The entries that aren't secret: `type`, `provider`, `host`, `port`, … */
  readonly entries: { [key: string]: string };
  /** The entries in Secrets of the client's namespace. */
  readonly secrets: SecretEntries[];
  /** The prefixes of the keys that the login can access, if it is restricted. Not an entry. */
  readonly keyPrefixes?: string[];
  /** A description of the account, if it can delete the data of others. Not an entry. */
  readonly harm?: string;
  /** The account of a server whose clients often send only a password, unless it accepts that. Not an entry. */
  readonly requiredUsername?: string;
  /** Whether a pooler shares each server connection between clients. Not an entry. */
  readonly poolsTransactions?: boolean;
  /** Whether the pods are those of a pooler. Not an entry. */
  readonly isPooled?: boolean;
  /** The database, broker or store, if it is of this library. Not an entry. */
  readonly server?: Construct;
  /** The entries that only repeat what others contain, and that earlier releases lack. */
  readonly impliedEntries?: string[];
  /** The folder that is named after the server's construct. The binding of its default database is mounted there too. */
  readonly aliasFolder?: string;
  /** The Secret with the `ca.crt` that verifies the server. Not an entry. */
  readonly caSecret?: string;
  /** The Secret whose `ca.crt` is also mounted at `mountedCaFile()`. */
  readonly mountedCa?: string;
  /** The CAs that the server's controller publishes. */
  readonly authority?: Authority;
  /** The Service, if all connections of a client go through it. Not an entry. */
  readonly proxied?: ProxiedService;
  /** Whether it is a database or a store with several members, whose clients hang after a lost node. Not an entry. */
  readonly failsOver?: boolean;
  /** The engine's URI with `{username}` and `{password}`, for a Secret that lacks it. */
  readonly uriTemplate?: string;
  /** The construct in another namespace, from which the pods fetch the other entries when they start. */
  readonly sharedBy?: { readonly name: string; readonly namespace: string };
}

/** A Secret with all CAs that the members of a cluster may present. */
export interface Authority {
  readonly secret: string;
  /** A key with these CAs. It exists once they include that of the declared certificate. */
  readonly key: string;
}

/** A Service that clients can reach through a proxy in their pod. */
export interface ProxiedService {
  /** Its name in the binding. */
  readonly host: string;
  readonly service: string;
  readonly namespace?: string;
  readonly ports: number[];
  /** Whether the server has only data that its clients can do without. */
  readonly isCache?: boolean;
  /** If session affinity keeps a client with a lost pod: creates a Service without it, and returns its name. */
  readonly withoutAffinity?: () => string;
}

/** The key of the CA certificate in Secrets and bindings. */
export const CA_CERTIFICATE = 'ca.crt';

/** Returns the path of a CA certificate in clients. It doesn't depend on the name of a binding, so a URI can have it. */
export function mountedCaFile(secret: string): string {
  return `/etc/server-ca/${secret}/${CA_CERTIFICATE}`;
}

/** The entries that a Secret holds. */
export interface SecretEntries {
  readonly name: string;
  /** The key in the Secret, by entry. */
  readonly keys: { [entry: string]: string };
  /** Entries that may be missing in the Secret. Variables don't use them. */
  readonly optional?: { [entry: string]: string };
}

/** The entries that every service has. */
export function serviceEntries(type: string, host: string, port: number): { [key: string]: string } {
  return { type, provider: 'cdk8s-patterns', host, port: String(port) };
}

/** The length of the prefix in the volume's name, `binding-<folder>`. */
export const RESERVED_FOR_VOLUME = 8;

interface BindingProps {
  readonly name: string;
  /** The folder under the root. */
  readonly folder: string;
  readonly labels: Labels;
  readonly facts: BindingContent;
}

/** A Service Binding: a directory with the connection details of one service, one file for each entry. */
export class Binding extends Construct {
  /** Whether a key of a ConfigMap is one of the `impliedEntries` of a binding, whose addition must run no Job again. */
  public static isImplied({ node: { scope } }: ApiObject, key: string): boolean {
    return scope instanceof Binding && (scope.props.facts.impliedEntries ?? []).includes(key);
  }

  public readonly configMap: ApiObject;

  public constructor(scope: Construct, id: string, private readonly props: BindingProps) {
    super(scope, id);
    this.configMap = emitFiles(this, 'Resource', props.name, props.labels, props.facts.entries);
  }

  public get path(): string {
    return `${SERVICE_BINDING_ROOT}/${this.props.folder}`;
  }

  public volume(): k8s.Volume {
    const sources: k8s.VolumeProjection[] = [{ configMap: { name: this.props.name } }];
    for (const { name, keys, optional } of this.props.facts.secrets) {
      // with `items`, a missing key fails the mount
      sources.push({ secret: { name, items: items(keys) } });
      if (optional !== undefined) {
        sources.push({ secret: { name, items: items(optional), optional: true } });
      }
    }
    // readable by the pod's group, which fsGroup sets
    return { name: `binding-${this.props.folder}`, projected: { sources, defaultMode: 0o440 } };
  }
}

/** Returns the entries that are certain to be files of a binding. */
export function entryNames({ entries, secrets }: BindingContent): string[] {
  return [entries, ...secrets.map(({ keys }) => keys)].flatMap((some) => Object.keys(some));
}

function items(keys: { [entry: string]: string }): k8s.KeyToPath[] {
  return Object.entries(keys).map(([path, key]) => ({ key, path }));
}
