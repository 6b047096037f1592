// What jest's configuration and the runner know about the files of the suite.
const { readFileSync } = require('node:fs');
const { basename } = require('node:path');

/** The numbers of the smoke scenarios. */
const SMOKE = ['01', '02', '04', '09', '10', '11'];

/** The scenarios in these folders deploy their own apps. */
const OWN_APPS = [
  'status', 'walkthroughs', 'deploy', 'teams', 'deletions',
  'updates', 'real', 'profiles', 'snapshots', 'prove', 'operators', 'comparison', 'traefik', 'readme', 'expansion', 'hibernation',
  'pooler', 'import', 'cert-manager', 'monitoring', 'recipes', 'helm', 'pauses', 'pg-upgrade', 'drivers',
];

/** Scenarios, operations and mutations share one app. Files that discard it follow, so that it is started again as seldom as possible. */
function sortKey(path) {
  const source = readFileSync(path, 'utf8');
  const last = [source.includes('withOwnApp('), source.includes('discardApp'), path.includes('/mutation/'), path.includes('/operations/'), true];
  return `${last.length - last.indexOf(true)} ${basename(path)}`;
}

module.exports = { OWN_APPS, SMOKE, sortKey };
