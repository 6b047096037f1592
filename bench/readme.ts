// `cdk8s synth` of the manual's first app with the built package, against the same command for an app without constructs.
import { execSync } from 'child_process';
import { readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { ROOT, Row, inFolder, median } from './measure';

const LIMIT = 1.2;
const EMPTY_APP = `import { App, Chart } from 'cdk8s';
const app = new App();
new Chart(app, 'empty');
app.synth();
`;

export function rows(runs = 9): Row[] {
  const example = readFileSync(join(ROOT, 'docs/how-to/install.md'), 'utf8').match(/^```ts\n([\s\S]*?)^```$/m)![1];
  const pairs = inFolder((folder) => {
    writeFileSync(join(folder, 'example.ts'), example);
    writeFileSync(join(folder, 'empty.ts'), EMPTY_APP);
    const pair = () => ['example.ts', 'empty.ts'].map((file) => seconds(folder, file));
    pair(); // warm-up of the disk cache
    return Array.from({ length: runs }, pair);
  });
  const [ours, empty] = [0, 1].map((i) => median(pairs.map((pair) => pair[i])).toFixed(2));
  return [{
    what: 'cdk8s synth of the first app against an empty app',
    details: `${ours} against ${empty} s, ${runs} runs`,
    ratio: median(pairs.map(([a, b]) => a / b)),
    limit: LIMIT,
  }];
}

/** Runs the command. */
function seconds(folder: string, file: string): number {
  const start = performance.now();
  execSync(`npx cdk8s synth --check-upgrade=false --app "npx --yes tsx ${file}"`, { cwd: folder });
  return (performance.now() - start) / 1000;
}
