const { readdirSync } = require('fs');
const { expect, test } = require('@jest/globals');
const { matchers } = require('cdk8s-patterns/jest');

expect.extend(matchers);

// Commit the snapshots: a pull request then shows each change of the manifests. `npm test -- -u` updates them.
test.each(readdirSync(`${__dirname}/dist`))('the manifests of %s', (stage) => {
  expect(`${__dirname}/dist/${stage}`).toMatchManifests(`${__dirname}/snapshots/${stage}.yaml`);
});
