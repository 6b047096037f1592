// The order of the files. Jest's default depends on the failures and durations of the last run.
const Sequencer = require('@jest/test-sequencer').default;
const { sortKey } = require('./folders');

module.exports = class extends Sequencer {
  sort(tests) {
    return [...tests].sort((a, b) => (sortKey(a.path) < sortKey(b.path) ? -1 : 1));
  }
};
