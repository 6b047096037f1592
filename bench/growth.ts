// CPU time and memory for each app of a large stage against those of a small one, each run in its own process.
import { spawnSync } from 'child_process';
import { join } from 'path';
import { ROOT, Row, inFolder, median, writeProgram } from './measure';

const LIMIT = 1.25;
const RUNS = 3;
const CLI = join(ROOT, 'build', 'cli', 'main.js');
const PRINT_USAGE =
  'data:text/javascript,process.on("exit", () => console.error(JSON.stringify(process.resourceUsage())))';
const MEASURES = [['CPU time', 'milliseconds', 'ms'], ['memory', 'kibibytes', 'KiB']] as const;

interface Cost {
  readonly milliseconds: number;
  readonly kibibytes: number;
}

/** The costs of a program that has no apps, such as the start of Node.js, don't count. */
export function rows(few = 100, many = 1000): Row[] {
  return inFolder((folder) => {
    const stage = writeProgram(folder, 'stage');
    const commands: { [name: string]: (apps: number) => string[] } = {
      synthesis: (apps) => [stage, `${apps}`, join(folder, `${apps}`)],
      diff: (apps) => {
        costOf([stage, `${apps}`, join(folder, `${apps}-next`), '2']);
        return [CLI, 'diff', join(folder, `${apps}`), join(folder, `${apps}-next`)];
      },
      picture: (apps) => [CLI, 'picture', join(folder, `${apps}`)],
    };
    const idle = costOf([stage, '0', join(folder, '0')]);
    return Object.entries(commands).flatMap(([name, argsFor]) => {
      const args = argsFor(few);
      const [small, large] = [Array.from({ length: RUNS }, () => costOf(args)), costOf(argsFor(many))];
      return MEASURES.map(([what, field, unit]) => {
        const baseline = (median(small.map((one) => one[field])) - idle[field]) / few;
        const each = (large[field] - idle[field]) / many;
        return {
          what: `${name}: ${what} for each of ${many} apps against each of ${few}`,
          details: `${each.toFixed(1)} against ${baseline.toFixed(1)} ${unit}`,
          ratio: each / baseline,
          limit: LIMIT,
        };
      });
    });
  });
}

function costOf(args: string[]): Cost {
  const { status, stderr } = spawnSync(process.execPath, ['--import', PRINT_USAGE, ...args],
    { encoding: 'utf8', stdio: ['ignore', 'ignore', 'pipe'] });
  if (status !== 0) {
    throw new Error(`${args.join(' ')} has failed: ${stderr}`);
  }
  const { userCPUTime, systemCPUTime, maxRSS }: NodeJS.ResourceUsage = JSON.parse(stderr.trim().split('\n').at(-1)!);
  return { milliseconds: (userCPUTime + systemCPUTime) / 1000, kibibytes: maxRSS };
}
