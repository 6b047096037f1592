import { spawnSync } from 'node:child_process';
import { NAMESPACE, apply, kubectl, waitFor } from '../helpers/cluster';
import { NEW_DEFAULTS } from '../helpers/new-app';
import { STORE_SECRET, backupStore, installStoreSecret, newPrefix } from '../helpers/object-store';
import { Project, print } from '../deploy/project';

/** Writes files with odd names, modes and links into the folder of its argument. */
export const ODD_FILES = `
import os, sys
os.chdir(sys.argv[1])
os.makedirs('photos/2027/empty')
for name in [b'plain.txt', 'photos/2027/grüße 😀.jpg'.encode(), b'new\\nline', b'latin-\\xe4',
             b'-rf', b'.hidden', b'[a]*']:
  open(name, 'wb').write(name * 1000)
  os.utime(name, (1.7e9 + len(name),) * 2) # restic's tar stream rounds a fraction of a second
open('large.bin', 'wb').write(os.urandom(20 << 20))
os.chmod('plain.txt', 0o600); os.chmod('-rf', 0o751); os.chmod('photos/2027', 0o550)
os.link('plain.txt', 'photos/hard'); os.symlink('../missing', 'photos/dangling'); os.utime('.hidden', (1e9, 1e9))`;
/** Prints all that a restore has to bring back. */
export const DESCRIBE = `
import hashlib, os, sys
os.chdir(sys.argv[1])
for folder, folders, files in sorted(os.walk(b'.')):
  for path in sorted(os.path.join(folder, name) for name in folders + files):
    if not path.startswith((b'./lost+found', b'./.cdk8s-patterns-')):
      s = os.lstat(path)
      content = os.readlink(path) if os.path.islink(path) else os.path.isfile(path) and (
        hashlib.sha256(open(path, 'rb').read()).hexdigest(), s.st_nlink, int(s.st_mtime))
      print(path, oct(s.st_mode), s.st_uid, s.st_gid, content)`;

export const PREFIX = newPrefix();

/** A project in a restricted namespace, whose defaults have the store. */
export class BackedUpProject extends Project {
  constructor(name: string, backup: object = { autoRecover: true }) {
    const store = backupStore(PREFIX);
    super(`${NAMESPACE}-${name}`, { ...NEW_DEFAULTS, backup: { store, passphrase: STORE_SECRET, ...backup } });
  }

  /** Creates what the guide has users keep. */
  public async createNamespace(): Promise<void> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await apply(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: this.namespace, labels } }));
    await installStoreSecret(this.namespace);
  }

  public async loseNamespace(): Promise<void> {
    await kubectl(['delete', 'namespace', this.namespace, '--wait=false']);
    await waitFor('the end of the namespace', 300, async () =>
      await kubectl(['get', 'namespace', this.namespace, '--ignore-not-found']) === '');
  }

  public run = (args: string[], message: string | RegExp, code = 0, input = ''): Promise<string> =>
    this.expect([...args, '-n', this.namespace], code, message, input);

  /** Runs a line of bash, in which `cli` is the command for this namespace. */
  public shell(line: string): { status: number | null; output: string } {
    const cli = `cli() { node "${process.env.E2E_CLI}" "$@" -n ${this.namespace}; }`;
    const { status, stdout, stderr } =
      spawnSync('bash', ['-o', 'pipefail', '-c', `${cli}\n${line}`], { cwd: this.folder, encoding: 'utf8' });
    if (process.env.E2E_VERBOSE) print(`${line}\n${stdout}${stderr}`);
    return { status, output: stdout + stderr };
  }

  public python = (pod: string, program: string, ...args: string[]): Promise<string> =>
    kubectl(['-n', this.namespace, 'exec', pod, '--', 'python3', '-c', program, ...args]);

  public async results(name: string): Promise<Record<string, any>> {
    const { data = {} } = JSON.parse(await this.kubectl('get', 'configmap', `${name}-backup-status`, '-o', 'json'));
    return Object.fromEntries(Object.entries<string>(data).map(([key, value]) => [key, JSON.parse(value)]));
  }

  /** Also fails if it has needed a second attempt. */
  public async firstBackup(name: string): Promise<void> {
    const results = await waitFor(`the first backup of ${name}`, 180, async () => {
      const found = await this.results(name);
      return Object.keys(found).some((key) => key === 'backup.success' || key.endsWith('.failure')) && found;
    });
    expect(Object.entries(results).filter(([key]) => key.endsWith('.failure'))).toEqual([]);
  }
}
