// Backups and restores against hand-tuned tools, on the cluster of the end-to-end tests. Arguments: engines, and sizes in GiB.
import { createNamespaces, deleteNamespaces } from '../../test/e2e/helpers/cluster';
import { print } from '../measure';
import { mysql } from './mysql';
import { Comparison, Subject, createStoreSecret } from './pods';
import { postgresql } from './postgresql';

const SUBJECTS: { [engine: string]: Subject } = { postgresql, mysql };
/** Ten times the data may take eleven times as long. */
const GROWTH = 1.1;
/** The sampled peak of a longer run is a little higher. */
const MEMORY_GROWTH = 1.25;

function printComparison(what: string, share: number, { ours, yardstick }: Comparison): void {
  const [own, other] = [ours, yardstick].map(({ bytes, seconds }) => `${seconds.toFixed(1)} s, ${(bytes / 2 ** 20 / seconds).toFixed(0)} MiB/s`);
  print({ what, details: `${own} against ${other}`, ratio: ours.seconds / yardstick.seconds, limit: Number((1 / share).toFixed(2)) });
}

function printGrowth(what: string, factor: number, { ours: small }: Comparison, { ours: large }: Comparison): void {
  for (const [name, field, unit, limit] of [['time', 'seconds', 's', GROWTH * factor], ['memory', 'mebibytes', 'MiB', MEMORY_GROWTH]] as const) {
    const details = `${large[field].toFixed(1)} against ${small[field].toFixed(1)} ${unit}`;
    print({ what: `${what}: ${name} for ${factor} times the data`, details, ratio: large[field] / small[field], limit });
  }
}

async function measure(engine: string, sizes: number[]): Promise<void> {
  const subject = SUBJECTS[engine];
  const smallest: { [task: string]: Comparison } = {};
  await createNamespaces();
  try {
    await createStoreSecret();
    await subject.start();
    for (const size of sizes) {
      for (const [task, comparison] of Object.entries(await subject.compare(size))) {
        printComparison(`${engine}, ${task} of ${size} GiB: time against ${subject.yardstick}`, subject.share, comparison);
        smallest[task] ??= comparison;
        if (size > sizes[0]) {
          printGrowth(`${engine}, ${task}`, size / sizes[0], smallest[task], comparison);
        }
      }
    }
  } finally {
    await subject.clean().finally(deleteNamespaces);
  }
}

async function main(words: string[]): Promise<void> {
  const engines = words.filter((word) => word in SUBJECTS);
  const sizes = words.filter((word) => !engines.includes(word)).map(Number).sort((a, b) => a - b);
  if (!sizes.every((size) => size > 0)) {
    throw new Error(`the arguments must be engines or sizes in GiB, got '${words.join(' ')}': use ones such as 'postgresql mysql 1 10'`);
  }
  for (const engine of engines.length > 0 ? engines : Object.keys(SUBJECTS)) {
    await measure(engine, sizes.length > 0 ? sizes : [1, 10]);
  }
}

void main(process.argv.slice(2));
