import { reportsOf } from '../../lib/analysis/objects';
import { sampleObjects } from './samples';

test.each(['annotations', 'config-map'])('the command reads the reports that 826254f0 has stored: %s', (place) => {
  const [statefulSet, configMap] = sampleObjects(`826254f0/reports/${place}.json`);

  expect(reportsOf(statefulSet, configMap)).toMatchObject({
    'cdk8s-patterns/declared': 'd2fd2d4fcc',
    'cdk8s-patterns/applied': 'd2fd2d4fcc/1',
    'cdk8s-patterns/why': 'there is no primary',
    'cdk8s-patterns/import': 'done',
    'cdk8s-patterns/import-status': 'shop: imported',
  });
});
