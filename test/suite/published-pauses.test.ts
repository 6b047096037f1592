import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { logPause, readPauses } from '../e2e/helpers/pause-log';
import { ROOT, plan, sourceOf } from '../e2e/runner/plan';
import { MEASUREMENTS, contradictions, isMeasuredBy, publishedPauses } from '../e2e/runner/published-pauses';
import { readRecord } from '../e2e/runner/record';
import { inFolder } from '../output';

const ALL = plan();
const RUN = ALL.find(({ name }) => name === 'mysql-9.7 05-partition')!;
const table = (cell: string) =>
  `text\n\n| event | MySQL 9.7.4 | test |\n|---|---|---|\n| for 40 s | ${cell} | \`05: cut\` |\n`;

describe('a published pause', () => {
  test('is read from its cell', async () => {
    const seconds = fc.nat(999).map((tenths) => tenths / 10);

    await fc.assert(fc.property(seconds, fc.option(seconds), (median, longest) => {
      expect(publishedPauses(table(`${median} s${longest === null ? '' : ` (${longest})`}`)))
        .toEqual([{ target: 'mysql-9.7', file: '05', fault: 'cut', median, longest: longest ?? median }]);
    }), { seed: 1 });
    expect(() => publishedPauses(table('short'))).toThrow('got \'short\'');
  });

  test.each([
    [[1, 2, 6], []],
    [[6], []],
    [[15], ['\'cut\' paused writes for 15 s, but 1.4 s is published']],
    [[1, 15, 1], ['\'cut\' paused writes for 1, 1, 15 s, but 1.4 s is published']],
    [[5, 5, 1], ['\'cut\' paused writes for 1, 5, 5 s, but 1.4 s is published']],
    [[], ['the published pause of \'cut\' wasn\'t measured']],
  ])('is compared with the logged pauses %j', (seconds, expected) => inFolder((folder) => {
    const log = join(folder, 'log');
    seconds.forEach((pause, index) => logPause(`cut ${index}`, pause, log));

    expect(contradictions(publishedPauses(table('1.4 s (2.9)')), RUN, readPauses(log))).toEqual(expected);
  }));
});

describe('the pauses in the manual', () => {
  const published = publishedPauses(readFileSync(join(ROOT, MEASUREMENTS), 'utf8'));

  test('each name one file, and a fault in it', () => {
    const elsewhere = sourceOf('helpers/lost-node.ts');
    const sourcesOf = (pause: typeof published[0]) => ALL.filter((run) => isMeasuredBy(pause, run))
      .filter(({ file }) => (sourceOf(file) + elsewhere).includes(pause.fault.split(',')[0]));

    expect(published).not.toEqual([]);
    expect(published.filter((pause) => sourcesOf(pause).length !== 1)).toEqual([]);
  });

  test('agree with those of the files that the record has as passed', () => {
    const record = readRecord();

    expect(ALL.flatMap((run) => {
      const { pauses, failed = [], skipped = [], publicImages } = record[run.name] ?? {};
      const isComparable = !publicImages && failed.length + skipped.length === 0;
      return pauses && isComparable ? contradictions(published, run, pauses) : [];
    })).toEqual([]);
  });
});
