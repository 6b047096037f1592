import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check } from '../../core';
import { clientSpec } from '../../engines/postgresql';
import { resolveResources, unlessEmpty } from '../../pod';
import { Login, inObjectName, isAdditionalUser, loginSecret, toolPodOptions } from '..';
import { CREDENTIALS_JOB, GeneratedSecrets, MIN_TOOL_MEMORY } from '../../workload';
import { CNPG, PORT, PRODUCT, WATCHED } from './cloudnative-pg';
import type { Settings } from './settings';

/** Creates the `Database` objects, and returns them by the names of the databases. */
export function emitDatabases(scope: Construct, settings: Settings): { [database: string]: ApiObject } {
  const { name, labels, logins } = settings;
  return Object.fromEntries(logins.filter((login) => !isAdditionalUser(login)).map((owner) => [
    owner.name,
    CNPG.emit(scope, `Database-${owner.name}`, 'Database', { name: `${name}-db-${inObjectName(owner.name)}`, labels, spec: databaseSpec(settings, owner) }),
  ]));
}

/** Creates the Job that generates the passwords of additional roles. The operator generates only that of the application's owner. */
export function generateRoleSecrets(scope: Construct, settings: Settings): void {
  const { name, logins, application, metadata: { partOf, labels }, props: { credentialsResources } } = settings;
  const address = { product: PRODUCT, service: `${name}-rw`, port: PORT, uri: clientSpec(settings.server.tls).clientUri! };
  const secrets = logins.filter((login) => login.generated && login !== application)
    .map((login) => ({ ...loginSecret(address, login), labels: WATCHED }));
  if (secrets.length === 0) {
    CNPG.checkSupport(new Check(scope), '', { credentialsResources }, { credentialsResources: 'needs no Job for these credentials: leave it out' });
    return;
  }
  const resources = resolveResources(scope, credentialsResources, CREDENTIALS_JOB, { prop: 'credentialsResources', minMemory: MIN_TOOL_MEMORY });
  new GeneratedSecrets(scope, 'Credentials', { name, secrets, partOf, labels, resources, pod: toolPodOptions(settings) });
}

function databaseSpec({ name: cluster, server }: Settings, { name: database, username: owner }: Login): object {
  const extensions = server.extensions.filter(({ databases }) => databases.includes(database));
  const schemas = new Set(extensions.flatMap(({ schema }) => schema ?? []).filter((schema) => !['public', 'pg_catalog'].includes(schema)));
  const ensure = 'present';
  return {
    cluster: { name: cluster }, name: database, owner, ensure, databaseReclaimPolicy: 'retain',
    schemas: unlessEmpty([...schemas].map((name) => ({ name, owner, ensure }))),
    extensions: unlessEmpty(extensions.map(({ name, schema, version }) => ({ name, schema, version, ensure }))),
  };
}
