import { Chart } from 'cdk8s';
import { ClusterProfile, PatternApp, PatternDefaults } from '../../../lib';
import { NAMESPACE } from '../helpers/cluster';

/** The manifests of a chart for a cluster profile. */
export function manifestsFor(cluster: ClusterProfile, fill: (chart: Chart) => unknown): string {
  const app = new PatternApp();
  PatternDefaults.of(app).set({ cluster });
  fill(new Chart(app, 'shop', { namespace: NAMESPACE }));
  return app.synthYaml();
}
