const { readdirSync } = require('fs');
const { expect, test } = require('@jest/globals');
const { withProgramDigests } = require('cdk8s-patterns/jest');

// Commit the snapshots: a pull request then shows each change of the manifests. `npm test -- -u` updates them.
test.each(readdirSync(`${__dirname}/dist`))('the manifests of %s', (stage) => {
  expect(withProgramDigests(`${__dirname}/dist/${stage}`)).toMatchSnapshot();
});
