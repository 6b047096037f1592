// Comparison with `helm template` for the same objects, in CPU seconds of whole processes.
import { execFileSync, spawnSync } from 'child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { escapeForHelm } from '../lib/core/manifest/helm-template';
import { ROOT, Row, inFolder, median, writeProgram } from './measure';
import { checkSameObjects } from './same-objects';

const CONDA_PREFIX = join(ROOT, 'node_modules', '.cache', 'conda-helm');

interface Size {
  /** Half of them are web apps, half databases. */
  readonly workloads: number;
  /** The number of pairs of runs. */
  readonly runs: number;
  readonly limit?: number;
}

/** About 2,900 objects. */
const AIM: Size = { workloads: 200, runs: 5, limit: 2 };
/** About 32 and 14,500 objects. */
export const OTHER_SIZES: Size[] = [{ workloads: 2, runs: 9 }, { workloads: 1000, runs: 3 }];

/** The names of the first web app and database, also in identifiers of SQL and in variables. */
const INSTANCE = /(?<![a-z\d])((?:app|db)[-_])0(?![a-z\d])/gi;
/** The address of a proxy is a digest too. Its probe has it as /proc/net/tcp writes it. */
const DIGEST = /\bd[0-9a-f]{9}\b|\b127(?:\.\d+){3}\b|(?<=: )[0-9a-f]{6}7f(?=:)/g;

export function rows(sizes = [AIM]): Row[] {
  const helm = helmProgram();
  return inFolder((folder) => sizes.map((size) => compare(folder, helm, size)));
}

function compare(folder: string, helm: string, { workloads, runs, limit }: Size): Row {
  const [chart, ourFile, helmFile] = ['chart', 'bench.k8s.yaml', 'helm.yaml'].map((name) => join(folder, name));
  const program = writeProgram(folder, 'workloads');
  const runOurs = () => seconds([process.execPath, program, String(workloads)], '/dev/null');
  const runHelm = () => seconds([helm, 'template', 'bench', chart, '--namespace', 'bench'], helmFile);
  const pairs = Array.from({ length: runs }, (_, run) => {
    const ours = runOurs();
    if (run === 0) {
      writeChart(chart, readFileSync(ourFile, 'utf8'), workloads / 2);
    }
    return [ours, runHelm()];
  });
  const objects = checkSameObjects(readFileSync(ourFile, 'utf8'), readFileSync(helmFile, 'utf8'));
  const [ours, theirs] = [0, 1].map((i) => median(pairs.map((pair) => pair[i])).toFixed(2));
  return {
    what: `PatternApp against helm template, ${objects} objects`,
    details: `${ours} against ${theirs} CPU seconds, ${runs} runs`,
    ratio: median(pairs.map(([a, b]) => a / b)),
    limit,
  };
}

/**
 * Writes a Helm chart for the objects of our output: the programs once, and one template for all pairs of a web app
 * and a database. Helm gets the digests in their names as values, and doesn't compute them.
 */
function writeChart(folder: string, output: string, pairs: number): void {
  const documents = output.split(/^---\n/m);
  const isPrograms = (document: string) => document.includes('app.kubernetes.io/component: programs\n');
  const others = documents.filter((document) => !isPrograms(document));
  const size = others.length / pairs;
  const texts = Array.from({ length: pairs }, (_, i) => others.slice(i * size, (i + 1) * size).join('---\n'));
  const digestsIn = (text: string) => [...new Set(text.match(DIGEST))];
  const first = digestsIn(texts[0]);
  const template = texts[0].replace(INSTANCE, '$1{{ .id }}').replace(DIGEST, (one) => `{{ .d${first.indexOf(one)} }}`);
  const values = texts.map((text, i) =>
    ({ id: String(2 * i), ...Object.fromEntries(digestsIn(text).map((one, k) => [`d${k}`, one])) }));

  mkdirSync(join(folder, 'templates'), { recursive: true });
  Object.entries({
    'Chart.yaml': 'apiVersion: v2\nname: bench\nversion: 0.1.0\n',
    'values.yaml': JSON.stringify({ pairs: values }),
    'templates/pairs.yaml': `{{- range .Values.pairs }}\n---\n${template}{{- end }}\n`,
    'templates/programs.yaml': documents.filter(isPrograms).map(escapeForHelm).join('---\n'),
  }).forEach(([file, text]) => writeFileSync(join(folder, file), text));
}

/** Runs a command with its output in a file. Returns its user and system time, measured by the shell's `times`. */
function seconds(command: string[], output: string): number {
  const times = execFileSync('bash', ['-c', '"$@" > "$0" && times', output, ...command],
    { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'], env: { ...process.env, LC_ALL: 'C' } });
  const [, ofChildren] = times.trim().split('\n');
  return [...ofChildren.matchAll(/(\d+)m([\d.]+)s/g)]
    .reduce((sum, [, minutes, rest]) => sum + 60 * Number(minutes) + Number(rest), 0);
}

/** Returns Helm from the PATH, or else from conda-forge. */
export function helmProgram(): string {
  if (spawnSync('helm', ['version']).status === 0) {
    return 'helm';
  }
  const program = join(CONDA_PREFIX, 'bin', 'helm');
  const create = ['create', '-y', '-q', '-p', CONDA_PREFIX, '-c', 'conda-forge', 'kubernetes-helm'];
  if (!existsSync(program) && spawnSync('micromamba', create, { stdio: 'inherit' }).status !== 0) {
    throw new Error('helm isn\'t in the PATH, and micromamba couldn\'t install it: install one of them');
  }
  return program;
}
