import { app, deploy, live, mockWorld, running, shop } from '../cli/deploy-model/given';
import { versionOf } from '../cli/deploy-model/items';
import { invoke } from '../cli/invoke';
import { sampleObjects } from './samples';

/** The cluster after two deploys of the chart `shop`, with the apps `api` and `old`. */
function clusterOf(commit: string) {
  sampleObjects(`${commit}/deploy.json`).forEach((object) => mockWorld.cluster.restore(object));
}

describe.each(['e2e04b37', '09f0b19a', '56be101c'])('with the record that %s has written, deploy', (commit) => {
  beforeEach(() => clusterOf(commit));

  test('prunes an app that has left the chart', async () => {
    await deploy(shop(app('api', { version: 3 })), 0, 'deleted Deployment one/old');

    expect(await running()).toBe('api');
  });

  test('rolls a failed update back to the recorded version', async () => {
    await deploy(shop(app('api', { version: 3, fault: 'crash' }), app('old')), 1, 'Failed, and rolled back');

    expect(versionOf(live('Deployment/one/api'))).toBe(2);
  });
});

test('the history of 56be101c is listed and continued', async () => {
  clusterOf('56be101c');
  await deploy(shop(app('api', { version: 3 })));

  const { stdout } = await invoke('history', '--namespace=one', '--format=json');

  const image = 'docker.io/library/python:3.13.9-alpine3.22';
  const stored = { user: 'alice', charts: ['shop'], images: { api: image, old: image }, result: 'deployed' };
  expect(JSON.parse(stdout).deploys).toMatchObject([
    { ...stored, number: 1, sources: ['dist'] }, { ...stored, number: 2 }, { number: 3, images: { api: image } },
  ]);
});
