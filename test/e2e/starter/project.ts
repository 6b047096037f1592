import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { NAMESPACE, OWNED } from '../helpers/cluster';
import { STORE, STORE_POD_PORT } from '../helpers/object-store';
import { typeIn } from '../readme/user-shell';

export const HOST = 'shop.example.com';
/** The first release leaves out the newest migration of Django's users. */
const FIRST_MIGRATION = `['sh', '-c', 'python manage.py migrate && python manage.py migrate auth 0011']`;

/** A project of `init` outside of the checkout. */
export class Project {
  public readonly folder = mkdtempSync(join(tmpdir(), 'starter-'));

  /** Writes and installs it, with the facts of Django's image and of the test cluster. */
  public async create(prefix: string): Promise<void> {
    const image = 'registry.example.com/django-starter:1.0.0';
    await this.type(`node "${process.env.E2E_CLI}" init --name shop --image ${image}`);
    const work = 'trap exit TERM; while python manage.py clearsessions; do sleep 600 & wait; done';
    const store = JSON.stringify({ ...STORE, prefix, podPort: STORE_POD_PORT });
    const pods = `Peer.pods({ 'app.kubernetes.io/name': 's3' }, 'object-store')`;
    const small = JSON.stringify({ cpu: '20m' });
    this.edit('main.ts',
      ['SECRET_KEY', 'DJANGO_SECRET_KEY'],
      ['...stage.env', `$&, DJANGO_ALLOWED_HOSTS: '${HOST}'`],
      [/Health\.http\(.*\)/, `Health.single('/admin/login/', { headers: { Host: '${HOST}' } })`],
      ['8080', '8000'],
      [`['bin/worker']`, `['sh', '-c', '${work}']`],
      [`['bin/nightly']`, `['python', 'manage.py', 'clearsessions']`],
      [`['bin/migrate']`, FIRST_MIGRATION],
    );
    this.edit('stages.ts',
      [`'shop-production'`, `'${NAMESPACE}'`],
      ['const labels = {', `$& '${OWNED}': 'true',`],
      [`Tls.certManager('letsencrypt')`, 'Tls.fromController()'],
      [`existing('backups'`, `existing('object-store'`],
      [/bucket: [^]*'eu-central-1'/, `...${store}, pods: ${pods}, caConfigMap: 'kube-root-ca.crt'`],
      ['stage: Stage.PRODUCTION,',
        `$& resources: { members: { cpu: '100m' }, programs: ${small}, helpers: ${small} },`],
    );
    await this.type('npm install --no-audit --no-fund');
  }

  /** Replaces parts of a file. */
  public edit(name: string, ...edits: [old: string | RegExp, next: string][]): void {
    const file = join(this.folder, name);
    for (const [old, next] of edits) {
      expect(readFileSync(file, 'utf8')).toMatch(old);
      writeFileSync(file, readFileSync(file, 'utf8').replace(old, next));
    }
  }

  /** Changes a variable, and adds the newest migration. */
  public editRelease(): void {
    this.edit('main.ts',
      [FIRST_MIGRATION, `['python', 'manage.py', 'migrate']`], ['...stage.env', `$&, RELEASE: '2'`]);
  }

  public type(commands: string): Promise<string> {
    return typeIn(this.folder, commands);
  }

  /** Runs a command of the installed library for the production stage. */
  public command(name: string, options = ''): Promise<string> {
    return this.type(`npx --no-install cdk8s-patterns ${name} dist/production ${options}`);
  }

  public remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}
