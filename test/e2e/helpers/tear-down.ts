import { deleteNamespaces } from './cluster';

/** Deletes both namespaces, unless E2E_KEEP is set. */
export default async function tearDown(): Promise<void> {
  if (!process.env.E2E_KEEP) await deleteNamespaces();
}
