// (c) `cdk8s synth` of the README's example with the built package, against the bare CLI: the same command for an app without constructs.
import { execSync } from 'child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'fs';
import { join } from 'path';
import { ModuleKind, transpile } from 'typescript';
import { Row, median } from './measure';

const ROOT = join(__dirname, '..');
const LIMIT = 1.1;
const RUNS = 15;
const EMPTY_APP = 'import { App, Chart } from \'cdk8s\';\nconst app = new App();\nnew Chart(app, \'empty\');\napp.synth();\n';
/** The command of the README, and that of a project that is compiled beforehand. */
const RUNNERS = [['npx --yes tsx', 'ts'], ['node', 'js']];

export function rows(): Row[] {
  // inside of the checkout, 'cdk8s-patterns' resolves to the built package
  mkdirSync(join(ROOT, 'dist'), { recursive: true });
  const folder = mkdtempSync(join(ROOT, 'dist', 'bench-'));
  try {
    const example = readFileSync(join(ROOT, 'README.md'), 'utf8').match(/^```ts\n([\s\S]*?)^```$/m)![1];
    for (const [name, source] of Object.entries({ example, empty: EMPTY_APP })) {
      writeFileSync(join(folder, `${name}.ts`), source);
      writeFileSync(join(folder, `${name}.js`), transpile(source, { module: ModuleKind.CommonJS }));
    }
    return RUNNERS.map(([runner, extension]) => compare(folder, runner, extension));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function compare(folder: string, runner: string, extension: string): Row {
  const pair = () => ['example', 'empty'].map((name) => seconds(folder, `${runner} ${name}.${extension}`));
  pair(); // warm-up of the disk cache
  const runs = Array.from({ length: RUNS }, pair);
  const [example, empty] = [0, 1].map((i) => median(runs.map((run) => run[i])).toFixed(2));
  const result = median(runs.map(([a, b]) => a / b));
  return { what: `c  cdk8s synth of the README's example, by ${runner}`, details: `${example} s against ${empty} s`, result, unit: 'x', limit: LIMIT };
}

function seconds(folder: string, app: string): number {
  const start = performance.now();
  execSync(`npx cdk8s synth --check-upgrade=false --app "${app}"`, { cwd: folder });
  return (performance.now() - start) / 1000;
}
