import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Build, Project, Running } from '../deploy/project';
import { CommandResult, OWNED, apply, kubectl, run } from '../helpers/cluster';
import { stageScripts } from '../helpers/stage-scripts';

const USER = 'e2e-developer';
/** The commands of the manual, and `cli` for short. */
const PRELUDE = `set -o pipefail
  cli() { node "$E2E_CLI" "$@"; }
  npx() { cli "\${@:3}"; }
  kubectl() { command "\${KUBECTL:-kubectl}" "$@"; }
`;

/** A user with only the ClusterRole `admin` in a namespace with the restricted Pod Security Standard. */
export class Developer {
  public readonly project: Project;
  public readonly env: { KUBECONFIG: string; KUBECTL_REMOTE_COMMAND_WEBSOCKETS: string };

  constructor(public readonly namespace: string) {
    this.project = new Project(namespace);
    // the default of kubectl, which the other scenarios turn off
    this.env = { KUBECONFIG: join(this.project.folder, 'kubeconfig'), KUBECTL_REMOTE_COMMAND_WEBSOCKETS: 'true' };
  }

  public async logIn(): Promise<void> {
    const labels = { [OWNED]: 'true', 'pod-security.kubernetes.io/enforce': 'restricted' };
    await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: this.namespace, labels } }));
    await this.project.kubectl('create', 'rolebinding', USER, '--clusterrole=admin', `--user=${USER}`);
    const config = JSON.parse(await kubectl(['config', 'view', '--minify', '--flatten', '--output=json']));
    config.users[0].user.as = USER;
    config.contexts[0].context.namespace = this.namespace;
    writeFileSync(this.env.KUBECONFIG, JSON.stringify(config), { mode: 0o600 });
  }

  public deploy(build: Build): Promise<string> {
    this.project.synth(build);
    return this.succeeds('cli deploy --timeout=8m');
  }

  /** Runs a script of bash. */
  public sh(script: string, input = ''): Promise<CommandResult> {
    const env = { ...process.env, ...this.env };
    return run('bash', ['-ec', this.scriptOf(script), this.project.folder], { input, env, seconds: 600 });
  }

  /** Returns the standard output of a script that must succeed. */
  public async succeeds(script: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await this.sh(script, input);
    if (code !== 0) throw new Error(`${script} ended with ${code}: ${stdout}${stderr}`);
    return stdout.trim();
  }

  /** Starts the command. `wrapper`: a program that runs it. */
  public start(args: string[], wrapper: string[] = []): Running {
    return this.project.start(args, this.env, wrapper);
  }

  /** Starts a script of bash, and returns a function that ends it with its children. */
  public inBackground(script: string): () => void {
    const env = { ...process.env, ...this.env };
    const args = ['-c', this.scriptOf(script), this.project.folder];
    const { pid } = spawn('bash', args, { env, stdio: 'ignore', detached: true });
    return () => void process.kill(-pid!);
  }

  private scriptOf(commands: string): string {
    return `${PRELUDE}${stageScripts(this.namespace, `${this.namespace}-dev`)}cd "$0"\n${commands}`;
  }
}
