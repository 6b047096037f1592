import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const SuiteReport = jest.requireActual('../e2e/suite-report');

const PASSED = { numPassingTests: 2, numFailingTests: 0, numPendingTests: 1 };
const FAILED = { numPassingTests: 1, numFailingTests: 1, numPendingTests: 0 };
const SKIPPED = { numPassingTests: 0, numFailingTests: 0, numPendingTests: 3 };

describe('the report of a whole suite', () => {
  let folder: string;
  const file = (): string => join(folder, 'results.json');

  beforeEach(() => { folder = mkdtempSync(join(tmpdir(), 'suite-report-')); });
  afterEach(() => {
    rmSync(folder, { recursive: true });
    delete process.env.E2E_AFTER_FAILURE;
  });

  function run(results: Record<string, object>): string[] {
    const lines: string[] = [];
    const report = new SuiteReport({}, { file: file(), print: (text: string) => lines.push(text) });
    report.onRunStart({ numTotalTestSuites: Object.keys(results).length });
    for (const [name, result] of Object.entries(results)) {
      const path = join(__dirname, '../e2e', name);
      report.onTestFileStart({ path });
      report.onTestFileResult({ path }, result);
    }
    report.onRunComplete();
    return lines;
  }

  test('lets a resumed run leave out only the files that passed', () => {
    run({ a: PASSED, b: FAILED, c: SKIPPED, d: { ...PASSED, testExecError: { message: 'afterAll failed' } } });
    expect(SuiteReport.passedFiles(file())).toEqual(['a']);
  });

  test('counts the files of the earlier run, and the latest result of each', () => {
    expect(run({ a: PASSED, b: FAILED }).at(-1)).toMatch(/^FAILED .* 2 files in one run: 3 passed, 1 failed, 1 skipped$/);
    expect(run({ b: PASSED }).at(-1)).toMatch(/^ok .* 2 files in .*: 4 passed, 0 failed, 2 skipped$/);
  });

  test.each([
    ['a failure', { a: FAILED }, 'yes'],
    ['a failure and a skipped file', { a: FAILED, b: SKIPPED }, 'yes'],
    ['a failure and a file that passed', { a: FAILED, b: PASSED }, ''],
  ])('says whether the next file needs a new app, after %s', (_name, results, expected) => {
    run(results);
    expect(process.env.E2E_AFTER_FAILURE).toBe(expected);
  });
});
