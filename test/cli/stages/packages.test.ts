import { chmodSync, existsSync, mkdirSync, writeFileSync } from 'fs';
import { dirname, join } from 'path';
import { Project, program, project, running } from './given';
import { folderWith } from '../invoke';

/** The greeting comes from a module. */
const importing = (tag: number, module: string) => program(tag).replace('\'hello\'', `require('${module}')`);

function put(path: string, content: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
}

/** Returns the variable PATH with a package manager that runs a script. */
function withTool(name: string, script: string): string {
  const folder = folderWith({ [name]: `#!/bin/sh\n${script}` });
  chmodSync(join(folder, name), 0o755);
  return `PATH=${folder}:${process.env.PATH}`;
}

describe.each([
  ['npm ci', 'package-lock.json', ''],
  ['pnpm install', 'pnpm-lock.yaml', ''],
  ['yarn install', 'yarn.lock', ''],
  ['npm ci', 'package-lock.json', 'packages/deploy'],
])('a rollback to another lock file, with %s and %s in \'%s\',', (command, lock, path) => {
  const [tool] = command.split(' ');
  let root: string;
  let member: Project;
  const install = (greeting: string) => put(join(root, 'node_modules/greeting.js'), `module.exports = '${greeting}'`);

  beforeEach(async () => {
    root = folderWith({ [lock]: 'old', '.gitignore': 'node_modules\n' });
    project.git('init', root);
    put(join(root, path, 'package.json'), JSON.stringify({ scripts: { synth: 'node < main.ts' } }));
    member = Object.assign(Object.create(Project.prototype), { folder: join(root, path) });
    install('hello');
    for (const tag of [1, 2]) {
      member.git('add', root);
      member.commit(importing(tag, 'greeting'));
      await member.expect('production deploy --context live');
      put(join(root, lock), 'new');
    }
  });

  test('needs no registry if the installed packages give the same manifests', async () => {
    await member.expect(`${withTool(tool, 'exit 1')} production rollback`);

    expect(running()).toBe('acme/api:1 hello');
  });

  test('otherwise installs those of then, and leaves the installed ones alone', async () => {
    install('hi');
    const script = `grep -q old ${lock} && rm -rf node_modules/* && mkdir node_modules `
      + '&& echo "module.exports = \'hello\'" > node_modules/greeting.js';

    await member.expect(`${withTool(tool, 'echo offline; exit 1')} production rollback`, 2,
      `offline\nerror: ${command} has failed`);
    await member.expect(`${withTool(tool, script)} production rollback`);
    expect([running(), existsSync(join(root, 'node_modules/greeting.js'))]).toEqual(['acme/api:1 hello', true]);
  });
});

test('a rollback takes a submodule at the commit of then', async () => {
  const shared = new Project(folderWith({ 'index.js': 'module.exports = \'hello\'' }));
  project.git('-c', 'protocol.file.allow=always', 'submodule', 'add', shared.folder, 'shared');
  project.commit(importing(1, './shared'));
  await project.expect('production deploy --context live');
  const inner = new Project(join(project.folder, 'shared'));
  inner.write('index.js', 'module.exports = \'hi\'');
  inner.commit();
  project.commit();
  await project.expect('production deploy');
  expect(running()).toBe('acme/api:1 hi');

  await project.expect('production rollback');
  expect(running()).toBe('acme/api:1 hello');
});
