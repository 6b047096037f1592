import { discardNamespaces } from './cluster';

/** Deletes both namespaces, unless E2E_KEEP is set, or .ci/suite continues with the next file. */
export default async function tearDown(): Promise<void> {
  if (!process.env.E2E_KEEP && process.env.E2E !== 'suite') await discardNamespaces();
}
