import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { PYTHON } from '../../../lib/workload';
import { NAMESPACE, kubectl, run } from '../helpers/cluster';
import { STORE, STORE_POD_PORT, deleteObjects, newPrefix } from '../helpers/object-store';
import { shell, typeIn } from '../readme/user-shell';
import { Project } from './project';

/** It serves its variables, and doesn't start with the variable BROKEN. */
const SERVER = 'test -z "$BROKEN" && cd /tmp && touch readyz healthz && env > env && exec python3 -m http.server 8080';
export const CONTEXT = '"$(kubectl config current-context)"';

/** A project of `init` in the folder `deploy` of a git repository, with one small pod of each program. */
export class SmallProject extends Project {
  public readonly namespace = `${NAMESPACE}-production`;
  private readonly prefix = newPrefix();

  /** Registers the hooks that create and remove it. */
  public constructor() {
    super();
    beforeAll(() => this.create(), 900_000);
    afterAll(async () => {
      if (process.env.E2E_KEEP) return;
      await this.removeFromCluster();
      await deleteObjects(this.prefix);
      this.remove();
    }, 900_000);
  }

  public override async create(): Promise<void> {
    mkdirSync(join(this.folder, 'deploy'));
    await this.type(`git init -q -b main .. && node "${process.env.E2E_CLI}" init --name ${NAMESPACE} --cache none `
      + `--image ${PYTHON.image}`);
    const store = JSON.stringify({ ...STORE, prefix: this.prefix, podPort: STORE_POD_PORT });
    const pods = `Peer.pods({ 'app.kubernetes.io/name': 's3' }, 'object-store')`;
    const small = JSON.stringify({ cpu: '20m' });
    this.edit('deploy/main.ts',
      ['port: 8080,', `$& replicas: 2, command: ${JSON.stringify(['sh', '-c', SERVER])},`],
      [`['bin/worker']`, `['sh', '-c', 'trap exit TERM; sleep 86400 & wait']`],
      ['Duration.minutes(1)', 'Duration.seconds(2)'],
      [`['bin/nightly']`, `['echo'], args: ['night of', '$(PGSSLMODE)']`],
      [`['bin/migrate']`, `['echo', 'migrated']`],
    );
    this.edit('deploy/stages.ts',
      [`Tls.certManager('letsencrypt')`, 'Tls.fromController()'],
      [/bucket: [^]*'eu-central-1'/, `...${store}, pods: ${pods}, caConfigMap: 'kube-root-ca.crt'`],
      ['stage: Stage.PRODUCTION,', `$& resources: { members: { cpu: '50m' }, programs: ${small}, helpers: ${small} },`],
      ['const chart = chartIn(app, namespace);',
        `$& PatternDefaults.of(chart).acknowledge('single-member', 'a test');`],
      ['resources: { memory: Size.gibibytes(2) },', 'members: 1,'],
      [', expansion: { maxSize: Size.gibibytes(100) }', ''],
    );
    await this.type('npm install --prefer-offline --no-audit --no-fund && npm test -- -u');
  }

  /** Sets the Secrets of a stage with backups, and deploys it. */
  public async deploy(stage = 'production'): Promise<void> {
    await this.type(`bin/${stage} secrets set SECRET_KEY --generate --context ${CONTEXT}
      bin/${stage} secrets set passphrase --generate --secret backups
      ${this.withStoreKeys(['access-key-id', 'secret-access-key'].map((key) =>
        `bin/${stage} secrets set ${key} --secret backups`).join('\n'))}
      bin/${stage} deploy`);
  }

  /** Pipes the keys of the store into the lines that set them. */
  public withStoreKeys(commands: string): string {
    const read = (key: string) =>
      `kubectl -n object-store get secret s3-credentials -o 'go-template={{.data.${key} | base64decode}}'`;
    return commands.replace(/^.* set (access-key-id|AWS_ACCESS_KEY_ID)/gm, `${read('AWS_ACCESS_KEY_ID')} | $&`)
      .replace(/^.* set (secret-access-key|AWS_SECRET_ACCESS_KEY)/gm, `${read('AWS_SECRET_ACCESS_KEY')} | $&`);
  }

  public async commit(): Promise<void> {
    await this.type('git add .. && git -c user.name=a -c user.email=a@example.com commit -qm a --allow-empty');
  }

  public override type(commands: string): Promise<string> {
    return typeIn(join(this.folder, 'deploy'), commands);
  }

  /** Runs commands that may fail. */
  public async attempt(commands: string): Promise<{ code: number; output: string }> {
    const { code, stdout } = await run('env', shell(`exec 2>&1\n${commands}`, join(this.folder, 'deploy')),
      { seconds: 900 });
    return { code, output: stdout };
  }

  /** Returns a variable of the web app. */
  public async variable(name: string): Promise<string> {
    const exec = 'bin/production kubectl exec deployment/web -c web 2> /dev/null';
    return (await this.type(`${exec} -- printenv ${name} || true`)).trim();
  }

  private async removeFromCluster(): Promise<void> {
    const stages = ['production', 'staging', 'pr-7'].map((stage) => `${NAMESPACE}-${stage}`);
    await this.type('kubectl delete --ignore-not-found -f ci');
    await kubectl(['delete', 'priorityclass', ...stages, '--ignore-not-found']);
    await kubectl(['delete', 'namespace', ...stages, '--ignore-not-found'], { seconds: 600 });
  }
}
