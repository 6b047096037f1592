import { App, Chart } from 'cdk8s';
import { PatternDefaults } from '../../../lib';
import { withTestData } from '../../given';

/** The chart of a team that knows its API server, by default in an App of its own. */
export function aTeam(namespace = 'shop', app = new App()): Chart {
  const chart = new Chart(withTestData(app), namespace, { namespace });
  PatternDefaults.of(chart).set({ apiServer: { cidrs: ['10.96.0.1/32'] } });
  return chart;
}
