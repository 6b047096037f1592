import { ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chart, Duration } from 'cdk8s';
import {
  Connection, Health, PatternApp, PatternDefaults, Rollout, Stage, StatelessWebApp, StatelessWebAppProps, Worker,
  WorkerProps,
} from '../../../lib';
import { PYTHON } from '../../analysis/status/cases';
import { warningsOf } from '../../given';
import { NAMESPACE, kubectl, list, tryKubectl, waitFor } from '../helpers/cluster';
import { NEW_DEFAULTS } from '../helpers/new-app';

export type Build = (chart: Chart) => unknown;

/** A run of the command. `output` has both streams. */
export interface Running {
  readonly child: ChildProcess;
  output: string;
  readonly ended: Promise<{ code: number | null; output: string }>;
}

const SERVER = `
import http.server, os, time
ready_at = time.time() + int(os.environ.get('MIGRATES', 0))
if 'MIGRATES' in os.environ:
    os.system('touch /etc/harmless')
class App(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if time.time() < ready_at:
            return self.send_error(503, explain='it migrates')
        self.send_response(int(os.environ.get('READY', 200)) if self.path == '/readyz' else 200)
        self.end_headers()
    def log_message(self, *_):
        pass
http.server.ThreadingHTTPServer(('', 8080), App).serve_forever()`;
const QUICK = {
  image: PYTHON,
  resources: { cpu: '20m' },
  rollout: Rollout.rolling({ minReady: Duration.seconds(1) }),
  lifecycle: { preStopSleep: Duration.seconds(0), shutdownTimeout: Duration.seconds(1) },
};
/** A fault that shows at once. */
export const NO_PROGRAM = { command: ['no-such-program'] };
/** A migration needs a connection, and would wait for a database. Nothing connects to this one. */
export const UNUSED = Connection.external({ host: '203.0.113.1', ports: [443] });
export const ON_TERMINAL = ['python3', '-c', 'import os, pty, sys; sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))'];

export const shows = (running: Running, text: string) => waitFor(text, 120, async () => running.output.includes(text));

export const web = (chart: Chart, props: Partial<StatelessWebAppProps> = {}): StatelessWebApp => new StatelessWebApp(chart, 'web',
  { ...QUICK, port: 8080, health: Health.http('/readyz', '/healthz'), command: ['python3', '-c', SERVER], ...props });

export const worker = (chart: Chart, props: Partial<WorkerProps> = {}, id = 'worker'): Worker =>
  new Worker(chart, id, { ...QUICK, command: ['sleep', '9999'], ...props });

export const print = (text: string): boolean => process.stdout.write(`e2e deploy: ${text}\n`);

/** A folder with manifests, for one namespace. */
export class Project {
  public readonly folder = mkdtempSync(join(tmpdir(), 'deploy-'));
  public readonly dist = join(this.folder, 'dist');

  constructor(public readonly namespace: string, private readonly defaults: object = NEW_DEFAULTS) {}

  public synth(build: Build, id = 'shop'): this {
    rmSync(this.dist, { recursive: true, force: true });
    const app = new PatternApp({ outdir: this.dist });
    PatternDefaults.of(app).set({ ...this.defaults, stage: Stage.DEVELOPMENT });
    warningsOf(() => {
      build(new Chart(app, id, { namespace: this.namespace }));
      app.synth();
    });
    return this;
  }

  /** `wrapper`: a program that runs the command. */
  public start(args: string[], env = {}, wrapper: string[] = []): Running {
    const [program, ...rest] = [...wrapper, process.execPath, process.env.E2E_CLI!, ...args];
    const child = spawn(program, rest, { cwd: this.folder, env: { ...process.env, ...env } });
    const running: Running = { child, output: '', ended: new Promise((resolve) => child.on('close', (code) => resolve({ code, output: running.output }))) };
    [child.stdout, child.stderr].forEach((stream) => stream.on('data', (text) => running.output += text));
    return running;
  }

  /** Returns the variable for a kubectl that kills the command at a point such as `after apply 2`. */
  public killing(point: string): { KUBECTL: string } {
    const [[when, command, nth], KUBECTL] = [point.split(' '), join(this.folder, 'kubectl')];
    const kill = `case "$*" in *dry-run*) ;; *" ${command} "*) echo >> calls; [ $(wc -l < calls) != ${nth} ] || { kill -9 $PPID; exit; } ;; esac`;
    const steps = [kill, `${process.env.KUBECTL ?? 'kubectl'} "$@" || exit`];
    writeFileSync(join(this.folder, 'calls'), '');
    writeFileSync(KUBECTL, ['#!/bin/sh', ...when === 'before' ? steps : steps.reverse()].join('\n'), { mode: 0o755 });
    return { KUBECTL };
  }

  /** Runs the command, and returns its output if it has the exit code and the message. */
  public async expect(args: string[], code: number, message: string | RegExp, input = ''): Promise<string> {
    const running = this.start(args);
    running.child.stdin!.end(input);
    const result = await running.ended;
    if (process.env.E2E_VERBOSE) print(`${this.namespace}: ${args.join(' ')}\n${result.output}`);
    expect(result.output).toMatch(message);
    expect(result).toEqual({ ...result, code });
    return result.output;
  }

  public succeeds = (...args: string[]): Promise<string> => this.expect(['deploy', '--timeout=5m', ...args], 0, /^(Deployed|Up to date)\.$/m);

  public fails = (message: string | RegExp, ...args: string[]): Promise<string> => this.expect(['deploy', '--timeout=5m', ...args], 1, message);

  public kubectl = (...args: string[]): Promise<string> => kubectl(['-n', this.namespace, ...args]);

  public list = (kind: string, selector = ''): Promise<any[]> => list(kind, selector, '-n', this.namespace);

  public names = async (kind: string): Promise<string[]> => (await this.list(kind)).map(({ metadata }) => metadata.name);

  public async remove(): Promise<void> {
    rmSync(this.folder, { recursive: true });
    await tryKubectl(['-n', this.namespace, 'delete', 'cronjobs,deployments,statefulsets,jobs', '--all', '--wait=false']);
    if (this.namespace !== NAMESPACE) await tryKubectl(['delete', 'namespace', this.namespace, '--wait=false']);
  }
}

/** Runs a scenario in a namespace of its own, which `deploy` creates. */
export async function inProject(name: string, body: (project: Project) => Promise<void>): Promise<void> {
  const project = new Project(`${NAMESPACE}-${name}`);
  await body(project).finally(() => project.remove());
}
