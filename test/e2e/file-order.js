// Keeps the order of the plan. Jest's default depends on the failures and durations of the last run.
const { relative } = require('node:path');
const Sequencer = require('@jest/test-sequencer').default;

const placeOf = ({ path }) => process.env.E2E_FILES.split(',').indexOf(relative(__dirname, path));

module.exports = class extends Sequencer {
  sort(tests) {
    return [...tests].sort((a, b) => placeOf(a) - placeOf(b));
  }
};
