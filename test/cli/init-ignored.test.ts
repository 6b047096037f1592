import { execFileSync } from 'child_process';
import { mkdirSync, writeFileSync } from 'fs';
import { dirname, join } from 'path';
import { folderWith, invoke } from './invoke';

test('git takes no dump and no dotenv file of a project, but its scripts and its library', async () => {
  const repository = folderWith({ '.gitignore': '*.tgz\n[Bb]in/\nvendor/\n' });
  const git = (...args: string[]) => execFileSync('git', ['-C', repository, ...args], { stdio: 'pipe' }).toString();
  const ignored = ['shop.sql.gz', 'rows.sql', 'shop.dump', '.env', '.env.production', 'settings.env'];
  const taken = ['vendor/library.tgz', 'migrations/1.sql', '.env.example'];
  git('init');
  await invoke('init', join(repository, 'deploy'), '--library=^1.0.0');
  for (const path of [...ignored, ...taken].map((file) => join(repository, 'deploy', file))) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
  }

  git('add', '.');

  const added = git('ls-files').split('\n').map((path) => path.replace('deploy/', ''));
  expect([...ignored, ...taken, 'bin/production'].filter((file) => added.includes(file)))
    .toEqual([...taken, 'bin/production']);
});
