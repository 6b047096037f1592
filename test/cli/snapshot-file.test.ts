import { existsSync, readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { parseAllDocuments } from 'yaml';
import { matchers, withProgramDigests } from '../../lib/cli/jest';
import { aChart, aDatabase, aWebApp } from '../given';
import { folderWith } from './invoke';

expect.extend({
  /** The matcher in a run of jest with this mode. */
  toMatchIn(received, mode, file) {
    return matchers.toMatchManifests.call({ ...this, snapshotState: { _updateSnapshot: mode } } as any, received, file);
  },
});
const match = (received, mode: string, file: string) => (expect(received) as any).toMatchIn(mode, file);
const aFile = () => join(folderWith({}), 'snapshots', 'production.yaml');

function shop(version: string) {
  const chart = aChart();
  aWebApp(chart, { image: `acme/shop:${version}` }).connectTo(aDatabase(chart));
  return chart;
}

describe('toMatchManifests', () => {
  test('reads a mode that jest has', () => {
    expect(['all', 'new', 'none']).toContain((expect.getState() as any).snapshotState._updateSnapshot);
  });

  test('writes a missing snapshot as YAML, except in CI', () => {
    const file = aFile();
    expect(() => match(shop('1'), 'none', file)).toThrow('production.yaml doesn\'t exist');
    expect(existsSync(file)).toBe(false);

    match(shop('1'), 'new', file);

    expect(parseAllDocuments(readFileSync(file, 'utf8')).map((one) => one.toJS()))
      .toEqual(withProgramDigests(shop('1')));
  });

  test('shows a change, and accepts it only with -u', () => {
    const file = aFile();
    match(shop('1'), 'new', file);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/\n/g, '\r\n'));
    match(shop('1'), 'none', file);

    expect(() => match(shop('2'), 'new', file)).toThrow(/-.*image: acme\/shop:1.*\n.*\+.*image: acme\/shop:2/);
    match(shop('2'), 'all', file);
    match(shop('2'), 'none', file);
  });
});
