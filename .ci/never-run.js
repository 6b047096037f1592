// Fails if a test is skipped in all the JSON reports of jest that have it: node never-run.js REPORT…
const { readFileSync } = require('node:fs');

const tests = process.argv.slice(2)
  .flatMap((report) => JSON.parse(readFileSync(report, 'utf8')).testResults)
  .flatMap(({ name, assertionResults }) => assertionResults.map(({ fullName, status }) => ({ id: `${name}: ${fullName}`, status })));
const ran = new Set(tests.filter(({ status }) => ['passed', 'failed'].includes(status)).map(({ id }) => id));
const skipped = new Set(tests.map(({ id }) => id).filter((id) => !ran.has(id)));

skipped.forEach((id) => console.log(`never run: ${id}`));
process.exitCode = skipped.size === 0 ? 0 : 1;
