// Fails if a test is skipped in all the JSON reports of jest that have it, or a file is in none: node never-run.js REPORT…
const { execSync } = require('node:child_process');
const { readFileSync } = require('node:fs');

const files = process.argv.slice(2).flatMap((report) => JSON.parse(readFileSync(report, 'utf8')).testResults);
const tests = files
  .flatMap(({ name, assertionResults }) => assertionResults.map(({ fullName, status }) => ({ id: `${name}: ${fullName}`, status })));
const ran = new Set(tests.filter(({ status }) => ['passed', 'failed'].includes(status)).map(({ id }) => id));
const skipped = new Set(tests.map(({ id }) => id)
  .filter((id) => !ran.has(id) && !id.endsWith(' (needs the full sweep)')));
const known = JSON.parse(execSync('npx jest --listTests --json'));
known.filter((file) => !files.some(({ name }) => name === file)).forEach((file) => skipped.add(file));

skipped.forEach((id) => console.log(`never run: ${id}`));
process.exitCode = skipped.size === 0 ? 0 : 1;
