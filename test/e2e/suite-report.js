// Jest's reporter for .ci/suite: prints and records the result of each file at once, and a table at the end.
const { existsSync, mkdirSync, readFileSync, writeFileSync } = require('node:fs');
const { dirname, relative } = require('node:path');

const read = (file) => (file && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {});
const minutes = (seconds) => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
const verdict = ({ passed, failed }) => (failed ? 'FAILED' : passed ? 'ok' : 'skipped');
const counts = ({ passed, failed, skipped }) => `${passed} passed, ${failed} failed, ${skipped} skipped`;
const row = (name, result) => `${verdict(result).padEnd(7)} ${minutes(result.seconds).padStart(6)}  ${name}: ${counts(result)}`;

class SuiteReport {
  /** The files that a resumed run leaves out. */
  static passedFiles(file) {
    return Object.entries(read(file)).filter(([, result]) => verdict(result) === 'ok').map(([name]) => name);
  }

  constructor(_config, { file, print = (text) => process.stdout.write(`${text}\n`) }) {
    Object.assign(this, { file, print, results: read(file), run: new Date().toISOString(), done: 0 });
  }

  onRunStart({ numTotalTestSuites }) {
    this.total = numTotalTestSuites;
  }

  onTestFileStart({ path }) {
    this.began = Date.now();
    this.print(`suite ${++this.done}/${this.total}: ${relative(__dirname, path)}`);
  }

  onTestFileResult({ path }, { numPassingTests, numFailingTests, numPendingTests, testExecError }) {
    const name = relative(__dirname, path);
    const result = {
      passed: numPassingTests,
      // a failed afterAll, or a file that can't be loaded
      failed: numFailingTests || (testExecError ? 1 : 0),
      skipped: numPendingTests,
      seconds: Math.round((Date.now() - this.began) / 1000),
      run: this.run,
    };
    // for before-each-file.ts, which doesn't run for a file whose scenarios are all skipped
    if (verdict(result) !== 'skipped') process.env.E2E_AFTER_FAILURE = result.failed ? 'yes' : '';
    this.results[name] = result;
    this.print(`suite ${this.done}/${this.total}: ${row(name, result)}`);
    if (!this.file) return;
    mkdirSync(dirname(this.file), { recursive: true });
    writeFileSync(this.file, `${JSON.stringify(this.results, undefined, 2)}\n`);
  }

  onRunComplete() {
    const results = Object.values(this.results);
    const sum = (key) => results.reduce((total, result) => total + result[key], 0);
    const runs = new Set(results.map(({ run }) => run)).size;
    const all = { passed: sum('passed'), failed: sum('failed'), skipped: sum('skipped'), seconds: sum('seconds') };
    this.print(['', ...Object.entries(this.results).map(([name, result]) => row(name, result))].join('\n'));
    this.print(row(`${results.length} files in ${runs === 1 ? 'one run' : `${runs} runs`}`, all));
  }
}

module.exports = SuiteReport;
