import { App } from 'cdk8s';
import { FileSource } from '../../lib';
import { withProgramDigests } from '../../lib/cli/jest';
import { aChart, aDatabase, aKeyValueStore, aMigration, aWebApp, objectsOf } from '../given';

test('a snapshot has a digest for each of the library\'s programs, and all else as it is', () => {
  const chart = aChart();
  const app = aWebApp(chart, { files: { '/etc/app/settings.py': FileSource.text('DEBUG = False\n') } });
  aMigration(chart, { before: [app] }).connectTo(aDatabase(chart));
  aKeyValueStore(chart);
  const objects: any[] = withProgramDigests(App.of(chart));
  const programs = objects.flatMap(({ data }) => Object.entries<string>(data ?? {})).filter(([name]) => /\.(py|sh)$/.test(name));
  const withoutPrograms = (all: unknown) => JSON.stringify(all, (key, value) => /\.(py|sh)$/.test(key) ? '' : value);

  expect(programs.length).toBeGreaterThan(50);
  expect(programs.map(([, content]) => content).filter((content) => !/^sha256:[\da-f]{12}$/.test(content))).toEqual(['DEBUG = False\n']);
  expect(withoutPrograms(objects)).toBe(withoutPrograms(objectsOf(chart)));
});
