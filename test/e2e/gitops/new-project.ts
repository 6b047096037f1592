import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { get, kubectl, list, waitFor } from '../helpers/cluster';
import { scenario } from '../helpers/scenario';
import { RunningProject } from '../starter/running-project';
import { Delivery, SECONDS } from './delivery';
import { usePolicies } from './policies';
import type { Tool } from './tool';

/** In place of an ingress controller. Argo CD waits for it. */
const ADDRESS = ['--subresource=status', '--type=merge', '-p',
  JSON.stringify({ status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } })];

/** The production stage of a project of `init`, with the objects and the policies of the tool's page. */
export function describeNewProject(tool: Tool): void {
  // the hooks run in this order, so the tool ends before its namespace
  const [delivery, project] = [new Delivery(tool), new RunningProject()];
  usePolicies();

  async function deliver(what: string): Promise<void> {
    await project.type('npm run synth');
    await delivery.commit((dist) => cpSync(join(project.folder, 'dist/production'), dist, { recursive: true }));
    await waitFor('the Ingress', SECONDS, () => kubectl(['patch', 'ingress/web', ...ADDRESS]));
    await delivery.expectHealthy();
    delivery.print(`${what}: healthy`);
  }

  scenario('the first sync', async () => {
    await project.prepare();

    await deliver('the first sync');

    await project.addFirstRow();
  });

  scenario('a release with a migration', async () => {
    project.editRelease();

    await deliver('the release');

    await project.expectRelease();
  });

  scenario('the removal keeps the namespace and the claims', async () => {
    await delivery.remove();

    await waitFor('the removal', SECONDS, async () => (await list('statefulsets,deployments')).length === 0);
    await project.expectDataKept();
    expect((await get('secret/settings')).metadata.deletionTimestamp).toBeUndefined();
  });
}
