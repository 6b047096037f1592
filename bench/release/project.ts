import { execFileSync } from 'child_process';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'fs';
import { join } from 'path';
import { ROOT } from '../measure';
import type { Version } from './shop';

const CLI = join(ROOT, 'build/cli/main.js');

/** A git project of `init` with the built package, whose program is the shop. */
export class Project {
  /** The script of its stage. */
  public readonly script: string;

  constructor(private readonly folder: string, private readonly namespace: string) {
    execFileSync(process.execPath, [CLI, 'init', folder, '--name=shop', '--library=0.0.0']);
    this.script = join(folder, 'bin/production');
    const modules = join(folder, 'node_modules');
    mkdirSync(join(modules, '.bin'), { recursive: true });
    symlinkSync(CLI, join(modules, '.bin/cdk8s-patterns'));
    symlinkSync(ROOT, join(modules, 'cdk8s-patterns'));
    symlinkSync(join(ROOT, 'node_modules', 'cdk8s'), join(modules, 'cdk8s'));
    rmSync(join(folder, 'stages.ts'));
    const shop = readFileSync(join(__dirname, 'shop.ts'), 'utf8').replace('\'../../lib\'', '\'cdk8s-patterns\'');
    writeFileSync(join(folder, 'shop.ts'), shop);
    this.git('init');
  }

  public commit(version: Version): void {
    const args = [this.namespace, version, false].map((value) => JSON.stringify(value));
    writeFileSync(join(this.folder, 'main.ts'), 'import { writeShop } from \'./shop.ts\';\n'
      + `writeShop(process.env.CDK8S_OUTDIR + '/production', ${args.join(', ')});\n`);
    this.git('add', '.');
    this.git('commit', '--no-gpg-sign', '-m', `${version.number}`);
  }

  private git(...args: string[]): void {
    const identity = ['-c', 'user.name=bench', '-c', 'user.email=bench@example.com'];
    execFileSync('git', ['-C', this.folder, ...identity, ...args], { stdio: 'pipe' });
  }
}
