import type { Construct } from 'constructs';
import { AppSecret, FileSource, Variable } from '../config';
import { Check, Slot, copyOf, pickBy, quote } from '../../core';
import { bindingFor } from './authority';
import { entryNames } from './binding';
import { WORKLOAD_NAME, bindingVariable } from './binding-variable';
import { externalBinding } from './external/binding-options';
import { ExternalConnectionProps, toExternal } from './external/external-connection';
import { HTTP, HttpConnectionProps } from './external/http-connection';
import { MYSQL, MysqlConnectionProps } from './external/mysql-connection';
import { PodsConnectionProps, toForeignPods } from './external/pods-connection';
import { POSTGRESQL, PostgresqlConnectionProps } from './external/postgresql-connection';
import { REDIS, RedisConnectionProps } from './external/redis-connection';
import { S3, S3ConnectionProps } from './external/s3-connection';
import { toService } from './external/service-connection';
import { SMTP, SmtpConnectionProps } from './external/smtp-connection';
import { checkLoginVariable } from './login-variables';
import { PodTarget, toPods } from './pod-target';
import { requestEntry } from './requested-entries';
import { allowClient, toShared } from './sharing';
import type { ResolvedTarget, Backend, Target } from './target';

/** A target of `connectTo`. */
export interface IConnectable {
  /** The default connection to it. */
  readonly endpoint: Connection;
}

/**
 * A connection to a service: the NetworkPolicy rules that it needs, and the Service Binding that clients get.
 *
 * The props of the factories are checked by `connectTo`, so that errors name the client.
 */
export class Connection implements IConnectable {
  /** A host outside the cluster. With a `kind`, clients also get a binding. */
  public static external(props: ExternalConnectionProps): Connection {
    return new Connection(toExternal(props));
  }

  /**
   * Pods in this cluster that an operator or a Helm chart manages. With a `kind`, clients also get a binding. If the pods have a NetworkPolicy, it
   * must allow the clients.
   */
  public static pods(props: PodsConnectionProps): Connection {
    return new Connection(toForeignPods(props));
  }

  /**
   * PostgreSQL. Binding entries: `host`, `port`, `database`, `sslmode`, `ca.crt`, and the keys of the Secret, such as `username` and `password`.
   * Variables can also have `uri`, `jdbc` and `ca-file`.
   */
  public static postgresql(props: PostgresqlConnectionProps): Connection {
    return new Connection(toService(POSTGRESQL, props));
  }

  /**
   * MySQL or MariaDB. Binding entries: `host`, `port`, `database`, `ssl-mode`, `ca.crt`, and the keys of the Secret, such as `username` and
   * `password`. Variables can also have `uri`, `jdbc` and `ca-file`.
   */
  public static mysql(props: MysqlConnectionProps): Connection {
    return new Connection(toService(MYSQL, props));
  }

  /** Redis or Valkey. Binding entries: `host`, `port`, `database`, `tls`, `ca.crt`, and the keys of the Secret. Variables can also have `uri`. */
  public static redis(props: RedisConnectionProps): Connection {
    return new Connection(toService(REDIS, props));
  }

  /**
   * An S3 bucket. Binding entries: `host`, `port`, `uri`, `bucket`, `region`, `path-style`, and the keys of the Secret, such as `access-key-id` and
   * `secret-access-key`.
   */
  public static s3(props: S3ConnectionProps): Connection {
    return new Connection(toService(S3, props));
  }

  /** An SMTP server. Binding entries: `host`, `port`, `security`, and the keys of the Secret, or `uri` without a Secret. */
  public static smtp(props: SmtpConnectionProps): Connection {
    return new Connection(toService(SMTP, props));
  }

  /** An HTTP API. Binding entries: `host`, `port`, `uri`, and the keys of the Secret. */
  public static http(props: HttpConnectionProps): Connection {
    return new Connection(toService(HTTP, props));
  }

  /**
   * A database, store, broker or app of this library in another namespace or repository, whose owner has called `allowClient()`. The pods fetch
   * its binding from the API server when they start.
   *
   * `name`: that of the owner's construct. `ca`: the CA certificate, if clients verify the server.
   */
  public static shared(name: string, namespace: string, ca?: FileSource): Connection {
    return new Connection(toShared(name, namespace, ca));
  }

  /**
   * @internal
   */
  public static _toPods(target: PodTarget): Connection {
    return new Connection(toPods(target));
  }

  /**
   * Returns the connection of a target. `prop`: the name of the caller in error messages.
   *
   * @internal
   */
  public static _of(check: Check, prop: string, target: IConnectable): Connection {
    const isObject = typeof target === 'object' && target !== null;
    const endpoint = isObject ? target.endpoint : undefined;
    const got = isObject ? 'an object without an endpoint' : quote(target);
    check.that(endpoint instanceof Connection, `${prop} needs something to connect to, got ${got}: pass a construct of this library or Connection.external()`);
    return endpoint!;
  }

  /** This connection, so that it can be passed to `connectTo`. */
  public readonly endpoint: Connection = this;

  /** The name of the binding, and of its directory. */
  public readonly name: string;

  private constructor(private readonly target: Target) {
    this.name = target.name;
  }

  /**
   * An environment variable with one entry of the binding: for apps that don't read the files, and for values that are composed of several
   * entries. The client must also call `connectTo`.
   *
   *     const variables = { DATABASE_URL: orders.endpoint.variable('uri') };
   *     new StatelessWebApp(chart, 'web', { image: 'ghcr.io/acme/web:1.4.2', port: 8080, variables }).connectTo(orders);
   */
  public variable(entry: string): Variable {
    return Variable._of((client, prop, name) => {
      const check = new Check(client);
      const { facts: ofServer } = this._resolve(check, client);
      const facts = ofServer && bindingFor(client, ofServer);
      check.that(facts !== undefined, () => `${prop}: the connection '${this.name}' has no kind, and therefore no binding: set one, such as { kind: 'kafka' }`);
      checkConnected(client, this.name, prop);
      checkLoginVariable(client, facts!, name, entry);
      const variable = bindingVariable(check, { client, workload: WORKLOAD_NAME.get(client) ?? '', folder: this.name, facts: facts! }, name, entry);
      if (facts!.sharedBy !== undefined || !entryNames(facts!).includes(entry)) {
        requestEntry(client, prop, { folder: this.name, facts: facts!, entry, isBound: false });
      }
      return [variable];
    });
  }

  /**
   * Lets a workload in another namespace use this connection by `Connection.shared()`: `orders.user('reports').allowClient('reports', 'sales')`.
   * Its pods may connect to these ports, and its ServiceAccount may read the credentials of this user.
   *
   * `serviceAccount`: only for a client whose ServiceAccount has another name than the workload.
   */
  public allowClient(name: string, namespace: string, serviceAccount?: string): void {
    allowClient(this.target, { name, namespace, serviceAccount });
  }

  /**
   * This connection, with credentials in its binding: `api.connectTo(cache.endpoint.withSecret(password.secret))`.
   *
   * `keys`: the key in the Secret for each entry. By default, each declared key is an entry of the same name.
   */
  public withSecret(secret: AppSecret, keys?: { [entry: string]: string }): Connection {
    const [what, given] = ['withSecret()', copyOf(keys)];
    return new Connection({
      ...this.target,
      reach: (check, client, networkOnly) => {
        const { facts, ...reached } = this._resolve(check, client, networkOnly);
        check.that(facts?.secrets.length === 0,
          `${what}: the connection '${this.name}' has ${facts ? 'a Secret already: leave it out' : 'no binding: set a kind'}`);
        check.given(`${what}: secret`, secret, 'pass one such as AppSecret.existing(\'cache\', [\'password\'])');
        const { secrets } = externalBinding({ check, client, what }, {}, { secret, keys: given });
        const entries = pickBy(facts!.entries, (entry) => !Object.keys(secrets[0].keys).includes(entry));
        return { ...reached, facts: { ...facts, entries, secrets } };
      },
    });
  }

  /**
   * The port of the Service, if the target is a construct of this library.
   *
   * @internal
   */
  public get _backend(): Backend | undefined {
    return this.target.served;
  }

  /**
   * The same connection, as one to a backup store.
   *
   * @internal
   */
  public get _ofStore(): Connection {
    return new Connection({ ...this.target, reach: (check, client) => ({ ...this._resolve(check, client), isStore: true }) });
  }

  /**
   * Checks the connection for a client, and returns its peer, ports and binding.
   *
   * @internal
   */
  public _resolve(check: Check, client: Construct, networkOnly = false): ResolvedTarget {
    return this.target.reach(check, client, networkOnly);
  }
}

/** Options of `connectTo`. */
export interface ConnectOptions {
  /**
   * The name of the binding: its files are in `$SERVICE_BINDING_ROOT/<name>/`.
   *
   * @default - the name of the target
   */
  readonly name?: string;

  /**
   * Environment variables, each with the name of a binding entry: `{ PGHOST: 'host' }`. The files are mounted in any case.
   *
   * @default - none
   */
  readonly env?: { [variable: string]: string };

  /**
   * Whether to add only the NetworkPolicy rules, and no binding. This is the first step of removing or replacing a connection: the old pods keep
   * it until the rollout ends.
   *
   * @default false
   */
  readonly networkOnly?: boolean;

  /**
   * Whether the pods connect through an HAProxy sidecar, which closes the connections to a lost node (TCP keepalive and user timeout). Most
   * drivers would hang for 15 minutes or longer. It is for the databases, stores and brokers of this library, and changes no binding entry.
   *
   * @default - true from a long-running workload to a database or a store with several members
   */
  readonly proxy?: boolean;
}

const CONNECTED = new Slot<Set<string>>('connections');

/** Records that a public construct has called `connectTo` for the connection with this name. */
export function recordConnection(client: Construct, name: string): void {
  CONNECTED.set(client, (CONNECTED.get(client) ?? new Set()).add(name));
}

/** Fails the synthesis if a prop refers to a connection for which the client hasn't called `connectTo`. */
export function checkConnected(client: Construct, name: string, prop: string, hint = 'call connectTo(), and give the variable to the workload itself'): void {
  client.node.addValidation({
    validate: () => CONNECTED.get(client)?.has(name) ? [] : [
      `${prop} refers to '${name}', but the workload isn't connected to it: ${hint}`,
    ],
  });
}
