import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isReady } from '../helpers/cluster';
import { synthCluster } from '../helpers/cluster-under-test';
import { memberPods } from '../helpers/engine';
import { scenario } from '../helpers/scenario';
import { Delivery } from './delivery';
import type { Tool } from './tool';

export function describeEngine(tool: Tool): void {
  const delivery = new Delivery(tool);

  for (const [step, cpu] of [['the first sync', '50m'], ['an update', '60m']]) {
    scenario(`${step} is healthy only when the member runs it`, async () => {
      const manifests = synthCluster({ members: 1, resources: { cpu } });
      await delivery.commit((dist) => writeFileSync(join(dist, 'cluster.yaml'), manifests));

      await delivery.expectHealthy();
      const members = (await memberPods()).map((pod) => [isReady(pod), pod.spec.containers[0].resources.requests.cpu]);
      expect(members).toEqual([[true, cpu]]);
      delivery.print(`${step}: healthy`);
    });
  }
}
