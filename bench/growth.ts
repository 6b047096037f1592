// Time and memory for each workload of a large app against those of a small one, each run in its own process.
import { execFileSync } from 'child_process';
import { Row, inFolder, median, writeWorkloads } from './measure';

const LIMIT = 1.2;
const RUNS = 3;

export function rows(few = 200, many = 2000): Row[] {
  const [small, large] = inFolder((folder) => {
    const program = writeWorkloads(folder);
    const costs = (workloads: number) =>
      JSON.parse(execFileSync(process.execPath, ['--expose-gc', program, `${workloads}`, 'costs']).toString());
    return [Array.from({ length: RUNS }, () => costs(few)), [costs(many)]];
  });
  return [['time', 'milliseconds', 'ms'], ['memory', 'kibibytes', 'KiB']].map(([what, field, unit]) => {
    const [each, baseline] = [large, small].map((runs) => median(runs.map((run) => run[field])));
    return {
      what: `${what} for each of ${many} workloads against each of ${few}`,
      details: `${each.toFixed(1)} against ${baseline.toFixed(1)} ${unit}`,
      ratio: each / baseline,
      limit: LIMIT,
    };
  });
}
