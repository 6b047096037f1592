// `npm run bench` measures the aims, each against a baseline of the same run. Arguments select benchmarks.
import { execSync } from 'child_process';
import { rows as growth } from './growth';
import { OTHER_SIZES, rows as helm } from './helm';
import { ROOT, Row, print } from './measure';
import { rows as readme } from './readme';
import { rows as starter } from './starter';

const AIMS = { readme, starter, helm, growth };
const BENCHMARKS: { [name: string]: () => Row[] } = { ...AIMS, 'helm-sizes': () => helm(OTHER_SIZES) };

const wanted = process.argv.slice(2);
const unknown = wanted.find((name) => BENCHMARKS[name] === undefined);
if (unknown !== undefined) {
  throw new Error(`no benchmark is called '${unknown}': use ${Object.keys(BENCHMARKS).join(', ')}`);
}
execSync('npm run build', { cwd: ROOT });
(wanted.length > 0 ? wanted : Object.keys(AIMS)).forEach((name) => BENCHMARKS[name]().forEach(print));
