import { Chart } from 'cdk8s';
import { ClusterProfile, PatternDefaults } from '../../../lib';
import { NAMESPACE } from '../helpers/cluster';
import { newApp } from '../helpers/new-app';

/** The manifests of a chart for a cluster profile. */
export function manifestsFor(cluster: ClusterProfile, fill: (chart: Chart) => unknown): string {
  const app = newApp();
  PatternDefaults.of(app).set({ cluster });
  fill(new Chart(app, 'shop', { namespace: NAMESPACE }));
  return app.synthYaml();
}
