import { EnginePrograms, PatternDefaults, RandomSecret } from '../../lib';
import { containersOf, podTemplateOf } from '../../lib/analysis/objects';
import { aChart, aDatabase, aMigration, aWebApp, objectsOf } from '../given';
import { render } from '../security/accounts';

const OWN = 'registry.example.com/tools:3';
const containersIn = (objects: any[]) => objects.flatMap((object) => containersOf(podTemplateOf(object)?.spec));

function chartWith(toolsImage?: string) {
  const chart = aChart();
  if (toolsImage !== undefined) {
    PatternDefaults.of(chart).set({ toolsImage });
  }
  new RandomSecret(chart, 'keys', { keys: ['key'] });
  return chart;
}

describe('the Python image', () => {
  const containers = containersIn(render(chartWith()));

  test('is current', () => {
    const older = containers.filter(({ image }) => image.includes('/python:') && image !== EnginePrograms.python().image);

    expect(older).toEqual([]);
  });

  test('is replaced in all pods by PatternDefaults.toolsImage, and no other image is', () => {
    expect(containersIn(render(chartWith(OWN))).map(({ image }) => image))
      .toEqual(containers.map(({ image }) => image.includes('/python:') ? OWN : image));
  });

  test('of a construct takes precedence', () => {
    const chart = chartWith(OWN);
    aMigration(chart, { before: [aWebApp(chart)], toolsImage: 'ghcr.io/acme/python:3' }).connectTo(aDatabase(chart));

    expect(containersIn(objectsOf(chart)).find(({ name }) => name === 'record-migration').image).toBe('ghcr.io/acme/python:3');
  });

  test('must be an image', () => {
    expect(() => chartWith('no image')).toThrow(/^\[shop\] PatternDefaults.toolsImage .*'no image'/);
  });
});
