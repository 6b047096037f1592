// (a) Comparison of the library's constructs with generated classes for the same objects, in its own process.
import { App } from 'cdk8s';
import { PatternApp } from '../lib';
import { Row, median, time } from './measure';
import { checkSame, fullest, manifests, ours, raw, rawObjects } from './workloads';

const LIMIT = 1.2;
const PATTERN_APP_LIMIT = 0.6;
const JSON_LIMIT = 1.3;
/** For web apps with props of all groups. */
const FULLEST_LIMIT = 1.3;
/** Number of workloads, repetitions in each run, and pairs of runs. */
const SIZES = [[1, 20, 15], [10, 4, 9], [100, 1, 9]];

type Make = (app?: App) => App;

function rows(): Row[] {
  warmUp();
  return [
    ...SIZES.flatMap(([workloads, times, pairs]) => against(`workloads: ${workloads}`, (app) => ours(workloads, app), times, pairs)),
    ...against('fullest web apps: 10', (app) => fullest(10, app), 2, 9, FULLEST_LIMIT),
  ];
}

/** Compares `make` with generated classes for the same objects. */
function against(what: string, make: Make, times: number, pairs: number, limit = LIMIT): Row[] {
  const objects = rawObjects(make());
  const count = checkSame(make(), raw(objects));
  const row = (how: string, synth: (app: App) => unknown, most: number, app = () => new App()) => {
    const both = [() => synth(make(app())), () => synth(raw(objects))];
    const runs = Array.from({ length: pairs }, () => both.map((work) => time(times, work)));
    const [mine, theirs] = [0, 1].map((i) => Number(median(runs.map((run) => run[i])).toPrecision(3)));
    const details = `${mine} ms against ${theirs} ms, ${count} objects`;
    return { what: `a  ${how}, ${what}`, details, result: median(runs.map(([a, b]) => a / b)), unit: 'x', limit: most };
  };
  return [
    row('construct + YAML', (app) => app.synthYaml(), limit),
    row('construct + YAML by PatternApp', (app) => app.synthYaml(), PATTERN_APP_LIMIT, () => new PatternApp()),
    row('construct + JSON', manifests, JSON_LIMIT),
  ];
}

/** Warms up the JIT compiler. */
function warmUp(): void {
  const objects = rawObjects(ours(10));
  time(8, () => [ours(10), ours(10, new PatternApp()), raw(objects)].forEach((app) => app.synthYaml()));
}

console.log(JSON.stringify(rows()));
