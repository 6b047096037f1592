// `npm version` runs it: writes the new version into the files that quote it.
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';

const SNAPSHOTS = 'test/snapshots/__snapshots__';
const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
const heading = `## [${version}] - unreleased`;

function replace(file, pattern, text = version) {
  writeFileSync(file, readFileSync(file, 'utf8').replace(pattern, text));
}

if (readFileSync('CHANGELOG.md', 'utf8').includes(`\n## [${version}] - 2`)) {
  throw new Error(`CHANGELOG.md has a date for ${version}: run npm version again with a version that isn't released`);
}
replace('docs/how-to/install.md', /(?<=cdk8s-patterns-)\S+(?=\.tgz)/g);
replace('CHANGELOG.md', /^## .*unreleased.*/im, heading);
// the record of scenarios takes its version from the first section
if (!readFileSync('CHANGELOG.md', 'utf8').includes(heading)) {
  replace('CHANGELOG.md', /^(?=## \[)/m, `${heading}\n\n`);
}
for (const name of readdirSync(SNAPSHOTS)) replace(`${SNAPSHOTS}/${name}`, /(?<=Programs of cdk8s-patterns )\S+(?=\. )/g);
