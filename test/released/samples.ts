// Synthesises the samples of the tests. It is recorded with each release.
import { Chart } from 'cdk8s';
import { PatternApp, PatternDefaults } from '../../lib';
import { ENGINES } from '../engines/list';
import { aCluster } from '../engines/sample';
import { everything } from '../everything';
import { aWebApp } from '../given';

function synth(id: string, fill: (chart: Chart) => unknown): void {
  const app = new PatternApp();
  PatternDefaults.of(app).set({ strict: false });
  fill(new Chart(app, id, { namespace: 'shop' }));
  app.synth();
}

synth('everything', everything);
for (const sample of ENGINES) {
  [{}, { members: 1 }, ...sample.changed.map(([, props]) => props)].forEach((props, i) => synth(`${sample.engine().product}-${i}`, (chart) => {
    const cluster = aCluster(sample, chart, props);
    aWebApp(chart).connectTo(sample.target?.(cluster, props) ?? cluster);
  }));
}
