import type { Construct } from 'constructs';
import { Check, quote } from '../core';
import type { Connection } from '../pod/network';
import type { Cluster } from './cluster';
import type { LoginProps } from './cluster-kind';
import { Login, inObjectName, isAdditionalUser } from './login';

/** Selects the logins of an `IDatabase` by name, and returns their connections. */
export class DatabaseConnections {
  private readonly check: Check;
  private readonly owners: Login[];

  public constructor(
    scope: Construct,
    private readonly cluster: Pick<Cluster, 'name' | 'logins'>,
    private readonly connect: (login: Login, aliasFolder?: string) => Connection,
  ) {
    this.check = new Check(scope);
    this.owners = cluster.logins.filter((login) => !isAdditionalUser(login));
  }

  public only(): Connection {
    const { owners, owners: [{ name }] } = this;
    this.check.that(owners.length === 1, () => `it has ${owners.length} databases (${namesOf(owners)}): connect to one of them, by database('${name}')`);
    return this.database(name);
  }

  public database(name: string): Connection {
    const { owners, cluster } = this;
    const owner = owners.find((candidate) => candidate.name === name);
    this.check.that(owner !== undefined, () => `it has no database ${quote(name)}: use one of ${namesOf(owners)}, or declare it`);
    // the binding folder of the first release depended on the number of databases
    return this.connect(owner!, owners.length === 1 ? cluster.name : `${cluster.name}-${inObjectName(name)}`);
  }

  public user(name: string): Connection {
    const users = this.cluster.logins.filter(isAdditionalUser);
    const user = users.find((candidate) => candidate.name === name);
    const owned = this.owners.find(({ username }) => username === name);
    this.check.that(owned === undefined, () => `${quote(name)} is the owner of a database, not an additional user: use database('${owned!.name}')`);
    const known = users.length === 0 ? '' : `use one of ${namesOf(users)}, or `;
    this.check.that(user !== undefined, () => `it has no user ${quote(name)}: ${known}declare it in users of a database`);
    return this.connect(user!);
  }
}

/** Returns the connections through a pooler, and throws if the database has none. */
export function throughPooler(scope: Construct, connections: DatabaseConnections | undefined): DatabaseConnections {
  new Check(scope).that(connections !== undefined, 'it has no pooler: set pooler: {}, or use database() or user()');
  return connections!;
}

/** Warns if the default database of a restored cluster has another name than that of its source. */
export function warnAboutDefaultDatabase(check: Check, cluster: Pick<Cluster, 'name' | 'logins' | 'restoreFrom'>, { databases }: LoginProps): void {
  const source = cluster.restoreFrom?.facts.location.path;
  if (source !== undefined && databases === undefined && source.split('/').pop() !== cluster.name) {
    check.warn('restore-without-databases',
      `it is restored from '${source}', and apps get the default database '${cluster.logins[0].name}', which may be empty: list the databases of the source in databases`);
  }
}

function namesOf(logins: Login[]): string {
  return logins.map(({ name }) => name).join(', ');
}
