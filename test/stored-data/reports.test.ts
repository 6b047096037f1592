import { reportsOf } from '../../lib/analysis/objects';
import { sampleObjects } from './samples';

test.each(['annotations', 'config-map'])('the command reads the reports that 826254f0 has stored: %s', (place) => {
  const [statefulSet, configMap] = sampleObjects(`826254f0/reports/${place}.json`);

  expect(reportsOf(statefulSet, configMap)).toMatchObject({
    'declared': 'd2fd2d4fcc',
    'applied': 'd2fd2d4fcc/1',
    'why': 'there is no primary',
    'import': 'done',
    'import-status': 'shop: imported',
  });
});
