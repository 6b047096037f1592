// The order of the files. Jest's default depends on the failures and durations of the last run.
const { readFileSync } = require('node:fs');
const { basename } = require('node:path');
const Sequencer = require('@jest/test-sequencer').default;

/** Scenarios, operations and mutations share one app. Files that discard it follow, so that it is started again as seldom as possible. */
function group(path) {
  const source = readFileSync(path, 'utf8');
  const last = [source.includes('withOwnApp('), source.includes('discardApp'), path.includes('/mutation/'), path.includes('/operations/'), true];
  return last.length - last.indexOf(true);
}

module.exports = class extends Sequencer {
  sort(tests) {
    const key = ({ path }) => `${group(path)} ${basename(path)}`;
    return [...tests].sort((a, b) => (key(a) < key(b) ? -1 : 1));
  }
};
