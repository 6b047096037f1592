import { App, Chart, YamlOutputType } from 'cdk8s';
import { PatternApp, PatternDefaults } from '../../lib';
import { withAllObjects } from '../replicated/cloudnative-pg/given';
import { MATRIX } from './matrix';

/** Writes the whole matrix to one file for external linters, with one namespace for each sample. */
const app: App = new PatternApp({ yamlOutputType: YamlOutputType.FILE_PER_APP });
// some pairs of props cause warnings
PatternDefaults.of(app).set({ strict: false });
MATRIX.forEach(({ make }, n) => make(new Chart(app, `shop-${n}`, { namespace: `shop-${n}` })));
withAllObjects(new Chart(app, 'operators', { namespace: 'operators' }));
app.synth();
