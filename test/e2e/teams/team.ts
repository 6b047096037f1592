import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Chart } from 'cdk8s';
import { PatternApp, PatternDefaults, PatternDefaultsProps } from '../../../lib';
import { NAMESPACE, kubectl, run } from '../helpers/cluster';

const USER = 'e2e-developer';

/** A user who has only the ClusterRole `admin` in the app's namespace, and a project. */
export class Team {
  private readonly folder = mkdtempSync(join(tmpdir(), 'team-'));
  private readonly kubeconfig = join(this.folder, 'kubeconfig');
  readonly dist = join(this.folder, 'dist');

  async logIn(): Promise<void> {
    await kubectl(['create', 'rolebinding', USER, '--clusterrole=admin', `--user=${USER}`]);
    const config = JSON.parse(await kubectl(['config', 'view', '--minify', '--flatten', '--output=json']));
    config.users[0].user.as = USER;
    config.contexts[0].context.namespace = NAMESPACE;
    writeFileSync(this.kubeconfig, JSON.stringify(config), { mode: 0o600 });
  }

  synth(build: (chart: Chart) => unknown, defaults: PatternDefaultsProps = {}): void {
    rmSync(this.dist, { recursive: true, force: true });
    const app = new PatternApp({ outdir: this.dist });
    PatternDefaults.of(app).set({ strict: false, ...defaults });
    build(new Chart(app, 'team', { namespace: NAMESPACE }));
    app.synth();
  }

  /** Runs a command of the library, expects its exit code, and returns its output. */
  async run(code: number, command: string, ...args: string[]): Promise<string> {
    const words = [process.env.E2E_CLI!, command, `--kubeconfig=${this.kubeconfig}`, ...args];
    const { code: actual, stdout, stderr } = await run('node', words, { seconds: 900 });
    if (actual !== code) throw new Error(`${command} ended with ${actual}: ${stdout}${stderr}`);
    return stdout + stderr;
  }

  /** Runs the kubectl commands that an output suggests. */
  async follow(output: string, verb: string): Promise<void> {
    const commands = output.match(new RegExp(`kubectl .*--kubeconfig.* ${verb} .*`, 'g'))!;
    expect(await run('bash', ['-ec', commands.join('\n')], { seconds: 180 })).toMatchObject({ code: 0 });
  }

  close(): void {
    rmSync(this.folder, { recursive: true });
  }
}
