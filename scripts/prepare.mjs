// npm runs this before it packs or links the package, so that a git URL installs a package that is built. `npm ci` and `npm install` in a checkout
// run it as well, and stay quick: there, `npm run build` builds.
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';

const { npm_command: command = '', npm_config_local_prefix: project = '.' } = process.env;
/** For a git dependency, the project is the one that depends on it. */
const isOwnInstall = /^(ci|install)/.test(command) && realpathSync(project) === realpathSync('.');

if (!isOwnInstall && !existsSync('build/index.js')) {
  if (existsSync('node_modules/jsii')) {
    process.exitCode = spawnSync('npm run build', { shell: true, stdio: 'inherit' }).status ?? 1;
  } else {
    console.error(`${process.cwd()} isn't built, and has no development dependencies to build it: run \`npm install && npm run build\` there`);
  }
}
