// `npm run synth` in a project of `init`, against `helm template` for a chart that has the same objects as plain text.
import { execFileSync } from 'child_process';
import { mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'fs';
import { join } from 'path';
import { escapeForHelm } from '../lib/core/manifest/helm-template';
import { helmProgram } from './helm';
import { ROOT, Row, inFolder, median } from './measure';
import { checkSameObjects } from './same-objects';

const LIMIT = 3;
const CLI = join(ROOT, 'build', 'cli', 'main.js');

export function rows(runs = 9): Row[] {
  const helm = helmProgram();
  return inFolder((folder) => {
    const [project, chart] = ['shop', 'chart'].map((name) => join(folder, name));
    install(project);
    const synth = (): Run => timed('npm', ['run', '--silent', 'synth'], project);
    const template = (): Run => timed(helm, ['template', 'shop', chart], folder);
    synth();
    const ours = writeChart(chart, join(project, 'dist'));
    const objects = checkSameObjects(ours, template().output);
    const pairs = Array.from({ length: runs }, () => [synth().seconds, template().seconds]);
    const [own, theirs] = [0, 1].map((i) => median(pairs.map((pair) => pair[i])).toFixed(2));
    return [{
      what: `npm run synth in a project of init against helm template, ${objects} objects`,
      details: `${own} against ${theirs} s, ${runs} runs`,
      ratio: median(pairs.map(([a, b]) => a / b)),
      limit: LIMIT,
    }];
  });
}

/** The project finds its other packages in the checkout, which is around it. */
function install(project: string): void {
  // or `init` would write its workflow into the checkout
  execFileSync('git', ['init', '--quiet', project]);
  execFileSync(process.execPath, [CLI, 'init', project, '--library', `file:${ROOT}`]);
  mkdirSync(join(project, 'node_modules', '.bin'), { recursive: true });
  symlinkSync(ROOT, join(project, 'node_modules', 'cdk8s-patterns'));
  symlinkSync(CLI, join(project, 'node_modules', '.bin', 'cdk8s-patterns'));
}

/** Makes each file of both stages a template, and returns all of them as one text. */
function writeChart(chart: string, dist: string): string {
  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.yaml'));
  const texts = files.map((file) => readFileSync(join(dist, file), 'utf8'));
  mkdirSync(join(chart, 'templates'), { recursive: true });
  writeFileSync(join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 0.1.0\n');
  texts.forEach((text, i) => writeFileSync(join(chart, 'templates', `${i}.yaml`), escapeForHelm(text)));
  return texts.join('---\n');
}

interface Run {
  readonly seconds: number;
  readonly output: string;
}

function timed(program: string, args: string[], cwd: string): Run {
  const start = performance.now();
  const output = execFileSync(program, args, { cwd, encoding: 'utf8', maxBuffer: Infinity });
  return { seconds: (performance.now() - start) / 1000, output };
}
