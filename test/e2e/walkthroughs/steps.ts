import { Chart, Size } from 'cdk8s';
import { DatabaseEngine, ReplicatedDatabase, ReplicatedDatabaseProps } from '../../../lib';
import { NAMESPACE, apply } from '../helpers/cluster';
import { runDocumented } from '../helpers/documented-commands';
import { POSTGRES_VERSION } from '../engines/images';
import { newApp } from '../helpers/new-app';
import { print, scenarioNumber } from '../helpers/scenario';

/** Runs blocks of a page with these manifests in `dist`, and prints their output, from which the page quotes. */
export async function follow(blocks: string[], manifests = ''): Promise<string> {
  expect(blocks).not.toEqual([]);
  const output = await runDocumented(['exec 2>&1; mkdir dist; mv shop.k8s.yaml dist', ...blocks], { 'shop.k8s.yaml': manifests });
  print(Number(scenarioNumber()), `${blocks.join('')}\n${output}`);
  return output;
}

/** Returns a block that succeeds only if the given command exits with code 1. */
export const failing = (block: string): string => `code=0; ${block.trim()} || code=$?; test $code = 1\n`;

/** Applies a PostgreSQL cluster, and returns its manifests. */
export async function applyDatabase(name: string, props: Partial<ReplicatedDatabaseProps> = {}): Promise<string> {
  const app = newApp();
  new ReplicatedDatabase(new Chart(app, 'shop', { namespace: NAMESPACE }), name, {
    engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION }),
    storage: { size: Size.gibibytes(5) },
    ...props,
  });
  const manifests = app.synthYaml();
  await apply(manifests);
  return manifests;
}
