import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT, Run } from './plan';

const ENGINE_FOLDER = /^lib\/(?:engines|programs\/cdk8s_patterns)\/(postgresql|mysql|rabbitmq|valkey)\//;
/** What every run reads: the library with its default images and dependencies, the example apps, and the suite's set-up and load. */
const COMMON = /^(lib|apps|imports|test\/e2e\/load)\/|^test\/e2e\/helpers\/(set-up|before-each-file|tear-down)|^package-lock/;
/** Programs, SQL and the contents of images. Their paths are often computed, so they count for their whole folder. */
const ASSET = /^test\/e2e\/(?!README.md$|record.json$|.*\.ts$)/;
const topFolder = (name: string): string => dirname(name).split('/').slice(0, 3).join('/');
const SCENARIO = /^\s*scenario\w*\(/m;

/** The files of a checkout, as they were at one moment. */
export class Inputs {
  /** Includes changes that aren't committed. The content of a symbolic link is its target, as in git. */
  static ofCheckout(root = ROOT): Inputs {
    const names = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: root, encoding: 'utf8' }).split('\0');
    return new Inputs(new Map(names.flatMap((name): [string, string][] => {
      const [path, entry] = [join(root, name), lstatSync(join(root, name), { throwIfNoEntry: false })];
      if (entry?.isSymbolicLink()) return [[name, readlinkSync(path)]];
      return entry?.isFile() ? [[name, readFileSync(path, 'utf8')]] : [];
    })));
  }

  constructor(readonly files: Map<string, string>) {}

  /** It changes with the files that the run reads, but not with other scenarios or with engines that it doesn't start. */
  digest({ file, needs, target, setUp }: Run): string {
    // the example of RabbitMQ has a database
    const engines = [...needs.map((need) => need.split('-')[0]), ...target.startsWith('rabbitmq') ? ['postgresql'] : []];
    const isUsed = (name: string): boolean => engines.includes(ENGINE_FOLDER.exec(name)?.[1] ?? engines[0]);
    const prefixes = needs.map((need) => `test/e2e/${need.replace('recipe:', 'stand-ins/')}/`);
    if (needs.includes('build') || file.startsWith('readme/')) prefixes.push('scripts/', 'package.json');
    const isProvided = (name: string): boolean => needs.includes(name) || prefixes.some((one) => name.startsWith(one));
    const common = [...this.files.keys()].filter((name) => (COMMON.test(name) && isUsed(name)) || isProvided(name));
    const names = new Set([`test/e2e/${file}`, `test/e2e/series/${target}.image`, ...common]);
    ['.ci/provide', '.ci/images', '.ci/go-program'].forEach((builder) => names.add(builder));
    if (setUp) names.add(`test/e2e/${setUp}`);
    for (const name of names) {
      if (name.startsWith('test/')) this.namedBy(name).filter(isUsed).forEach((named) => names.add(named));
    }
    const tops = new Set(['test/e2e', ...[...names].map(topFolder)]);
    for (const name of this.files.keys()) {
      if (ASSET.test(name) && tops.has(topFolder(name))) names.add(name);
    }
    const hash = createHash('sha256');
    [...names].sort().forEach((name) => hash.update(`${name}\0${this.files.get(name)}\0`));
    return hash.digest('hex').slice(0, 12);
  }

  /** The run's own file, and the modules from which it imports scenarios. */
  scenarioFiles({ file }: Run): string[] {
    const names = new Set([`test/e2e/${file}`]);
    for (const name of names) {
      this.namedBy(name).filter((named) => SCENARIO.test(this.files.get(named)!)).forEach((named) => names.add(named));
    }
    return [...names];
  }

  /** The modules, programs and pages of the manual whose paths are strings in a file. */
  private namedBy(name: string): string[] {
    const paths = [...(this.files.get(name) ?? '').matchAll(/'([\w./-]*[./][\w./-]+)'/g)].map(([, path]) => path);
    return paths.flatMap((path) => [path, `docs/${path}`, ...['', '.ts', '.js', '/index.ts'].map((end) => join(dirname(name), path + end))])
      .filter((candidate) => this.files.has(candidate));
  }
}
