import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inFolder } from '../output';

const RELEASED = '## [1.0.0] - 2020-01-01\n';

test.each([
  ['1.1.0', '', '## [1.1.0] - unreleased\n\n'],
  ['1.1.0', '## [1.0.1] - unreleased\n\nA change.\n\n', '## [1.1.0] - unreleased\n\nA change.\n\n'],
  ['1.1.0', '## [Unreleased]\n\nA change.\n\n', '## [1.1.0] - unreleased\n\nA change.\n\n'],
  ['1.0.0', '## [Unreleased]\n', '## [Unreleased]\n'],
  ['1.0.0', '', ''],
])('the version %s turns the start of the changelog from %j into %j', (version, before, after) => inFolder((cwd) => {
  mkdirSync(join(cwd, 'test/snapshots/__snapshots__'), { recursive: true });
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ version }));
  mkdirSync(join(cwd, 'docs/how-to'), { recursive: true });
  writeFileSync(join(cwd, 'docs/how-to/install.md'), '');
  writeFileSync(join(cwd, 'CHANGELOG.md'), `# Changelog\n\n${before}${RELEASED}`);

  const { status } = spawnSync('node', [join(__dirname, '../../scripts/version.mjs')], { cwd });

  expect(status).toBe(RELEASED.includes(version) ? 1 : 0);
  expect(readFileSync(join(cwd, 'CHANGELOG.md'), 'utf8')).toBe(`# Changelog\n\n${after}${RELEASED}`);
}));
