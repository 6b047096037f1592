import { App } from 'cdk8s';
import { WARNING, warn } from '../../lib/core';
import { aLenientChart, objectsOf, printed } from '../given';

describe('warnings', () => {
  const chart = aLenientChart();
  warn(chart, 'custom-engine', 'the milk is sour');

  test('are printed once when the app is synthesized, with the path of the construct', () => {
    const warnings = jest.spyOn(console, 'warn').mockImplementation();
    objectsOf(chart);
    App.of(chart).synthYaml();
    expect(warnings.mock.calls).toEqual([[printed('[shop] the milk is sour', 'custom-engine')]]);
    warnings.mockRestore();
  });

  test('are recorded as construct metadata', () => {
    expect(chart.node.metadata).toMatchObject([{ type: WARNING, data: 'the milk is sour' }]);
  });
});
