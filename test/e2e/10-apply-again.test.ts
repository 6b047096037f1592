// @engines all
// @level smoke
import { changedObjects } from './helpers/apply-output';
import { KubeObject, apply, kubectl, tryKubectl } from './helpers/cluster';
import { engine, memberPods, restore } from './helpers/engine';
import { print, scenario } from './helpers/scenario';

/** The app's objects in the cluster, without the fields that the API server or a controller sets. */
async function declared(): Promise<object[]> {
  const { items } = JSON.parse(await kubectl(['get', '-f', '-', '-o', 'json'], { input: engine.synth({}) }));
  return items.map(({ status: _status, metadata, ...rest }: KubeObject) => {
    const { resourceVersion: _version, managedFields: _fields, ...written } = metadata as any;
    return { ...rest, metadata: written };
  });
}

const uids = (pods: KubeObject[]): string[] => pods.map((pod) => pod.metadata.uid);

describe('a second apply of the same manifests', () => {
  // earlier scenarios changed the app
  beforeAll(restore);

  scenario('changes nothing', async () => {
    const before = { objects: await declared(), pods: uids(await memberPods()) };
    const lines = (await apply(engine.synth({}))).trim().split('\n');
    const changed = changedObjects(lines);
    print(10, `apply again: ${lines.length} objects, ${changed.length} changed`);
    expect(changed).toEqual([]);
    expect({ objects: await declared(), pods: uids(await memberPods()) }).toEqual(before);
  });

  scenario('has an empty kubectl diff', async () => {
    const diff = await tryKubectl(['diff', '-f', '-'], { input: engine.synth({}) });
    print(10, `diff: ${diff.code === 0 ? 'empty' : `exit ${diff.code}, ${diff.stdout.split('\n').length} lines`}`);
    expect({ code: diff.code, stdout: diff.stdout }).toEqual({ code: 0, stdout: '' });
  });
});
