// A git project with stages, and simulated clusters. Import this before any module that loads the command.
import { execFileSync } from 'child_process';
import { existsSync, readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { Connection } from '../../../lib';
import { run } from '../../../lib/cli/run';
import { manifestsOf } from '../../analysis/deploy/given';
import { aMigration, aWebApp } from '../../given';
import { containerOf } from '../deploy-model/items';
import { SimulatedWorld } from '../deploy-model/simulated-world';
import { folderWith } from '../invoke';

export const [LIVE, LAPTOP, SPARE] = ['https://live.invalid', 'https://127.0.0.1:40001', 'https://spare.invalid'];

/** The address of each context. */
export let contexts: { [name: string]: string };
export let current: string;
let worlds: Map<string, SimulatedWorld>;
let tunnels: Map<string, string>;
/** The addresses that the last command has sent more than the question for their identity. */
export let contacted: Set<string>;

export function kubeconfig(now: string, all = contexts): void {
  [current, contexts] = [now, all];
}

export function worldAt(server: string): SimulatedWorld {
  if (!worlds.has(server)) {
    worlds.set(server, new SimulatedWorld()).get(server)!.cluster.identity = server;
  }
  return worlds.get(server)!;
}

/** Lets a context lead to the cluster at another address than its own. */
export function tunnel(context: string, server: string): void {
  tunnels.set(context, server);
}

function mockKubectl(args: string[], input?: string) {
  const name = args.find((word) => word.startsWith('--context='))?.slice('--context='.length) ?? current;
  if (!args.includes('config')) {
    const server = tunnels.get(name) ?? contexts[name];
    if (!input?.includes('"name":"kube-system"')) contacted.add(server);
    return worldAt(server).call(args, input);
  }
  const names = args.includes('--minify') ? [name] : Object.keys(contexts);
  const stdout = JSON.stringify({
    'current-context': current,
    'contexts': names.map((one) => ({ name: one, context: { cluster: `of-${one}` } })),
    'clusters': names.map((one) => ({ name: `of-${one}`, cluster: { server: contexts[one] } })),
  });
  return { code: 0, stderr: '', stdout };
}

jest.mock('../../../lib/cli/system/process', () => ({
  run: async (program: string, args: string[], options: any) => program === 'git'
    ? jest.requireActual('../../../lib/cli/system/process').run(program, args, options)
    : mockKubectl(args, options.input),
}));

const RENDERED = folderWith(Object.fromEntries([1, 2, 3].map((tag) => [`${tag}.json`, manifestsOf((chart) => {
  const image = `acme/api:${tag}`;
  aMigration(chart, { image, before: [aWebApp(chart, { image, env: { GREETING: 'greeting' } })] })
    .connectTo(Connection.postgresql({ host: '203.0.113.1' }));
})])));

/** It reads the variables of the project of `init`. */
export const program = (tag: number, greeting = 'hello', prefix = 'shop') => `const fs = require('fs');
const { STAGE, CDK8S_OUTDIR, IMAGE = 'acme/api:${tag}', NAMESPACE = 'shop-preview', HOST = '' } = process.env;
const namespace = STAGE === 'preview' ? NAMESPACE : '${prefix}-' + STAGE;
fs.mkdirSync(CDK8S_OUTDIR + '/' + STAGE, { recursive: true });
fs.writeFileSync(CDK8S_OUTDIR + '/' + STAGE + '/shop.k8s.yaml',
  fs.readFileSync(${JSON.stringify(RENDERED)} + '/' + IMAGE.split(':')[1] + '.json', 'utf8')
    .replaceAll('"namespace":"shop"', '"namespace":"' + namespace + '"').replace('greeting', '${greeting}' + HOST));`;

export class Project {
  constructor(public readonly folder = folderWith({
    'main.ts': program(1),
    'package.json': { scripts: { synth: 'node < main.ts' } },
    'package-lock.json': '{}',
    'stage-targets.json': '{}',
    'bin/production': '',
    '.gitignore': 'dist\nstage-targets.local.json\n',
  })) {
    if (!existsSync(join(folder, '.git'))) {
      this.git('init');
      this.commit();
    }
  }

  public git(...args: string[]): string {
    const identity = ['-c', 'user.name=a', '-c', 'user.email=a@example.com', '-c', 'commit.gpgsign=false'];
    return execFileSync('git', ['-C', this.folder, ...identity, ...args], { stdio: 'pipe' }).toString().trim();
  }

  public write(file: string, content: string): void {
    writeFileSync(join(this.folder, file), content);
  }

  public json(file: string): any {
    return JSON.parse(readFileSync(join(this.folder, file), 'utf8'));
  }

  public commit(main?: string): void {
    if (main !== undefined) this.write('main.ts', main);
    this.git('add', '.');
    this.git('commit', '--allow-empty', '-m', 'a');
  }

  /** Writes a stage to `dist`, as `npm run synth` does. */
  public synth(STAGE: string, variables = {}): string {
    const env = { ...process.env, ...variables, STAGE, CDK8S_OUTDIR: join(this.folder, 'dist') };
    execFileSync(process.execPath, { input: readFileSync(join(this.folder, 'main.ts')), env } as any);
    return join(this.folder, 'dist', STAGE);
  }

  /** Runs a line such as `IMAGE=a production deploy` as the script of that stage does. */
  public type(line: string, terminal = {}) {
    const words = line.split(' ');
    const variables = words.filter((word) => /^[A-Z]+=/.test(word)).map((word) => word.split('='));
    const [stage, ...rest] = words.slice(variables.length);
    return cli(['--project', this.folder, '--stage', stage, ...rest], terminal, Object.fromEntries(variables));
  }

  public async expect(line: string, code = 0, message: string | RegExp = ''): Promise<void> {
    expect(await this.type(line)).toEqual({ code, output: expect.stringMatching(message) });
  }
}

export async function cli(argv: string[], terminal = {}, variables = {}) {
  const [lines, env] = [[] as string[], process.env];
  const print = (line: string) => lines.push(line);
  contacted = new Set();
  process.env = { ...env, IMAGE: undefined, HOST: undefined, NAMESPACE: undefined, ...variables };
  const code = await worldAt(LIVE).inVirtualTime(() => run(argv, { print, warn: print, ...terminal }));
  process.env = env;
  return { code, output: lines.join('\n') };
}

export let project: Project;
beforeEach(() => {
  [worlds, tunnels] = [new Map(), new Map()];
  kubeconfig('laptop', { laptop: LAPTOP, live: LIVE, spare: SPARE });
  project = new Project();
});

/** The image and the greeting of the app. */
export function running(namespace = 'shop-production', server = LIVE): string | undefined {
  const app = worldAt(server).cluster.objects.get(`Deployment/${namespace}/api`);
  const { image, env }: any = app ? containerOf(app) : {};
  return app && `${image} ${env.find(({ name }: any) => name === 'GREETING').value}`;
}
