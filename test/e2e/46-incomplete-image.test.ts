// @engines main
import { containersOf, podTemplateOf } from '../../lib/analysis/objects';
import { apply, exec, kubectl, resetNamespaces, waitFor } from './helpers/cluster';
import { engine, memberName, memberPods, restore, settled } from './helpers/engine';
import { IMAGES } from './engines/images';
import { installPrograms, startPod } from './helpers/load';
import { print, scenarioWhere } from './helpers/scenario';
import { discardApp } from './helpers/shared-app';
import { waitForNoReason, waitForReason } from './helpers/wait-reason';

const { driver } = engine.clients;
/** A program that the members need, and how many of them an update replaces before it stops. */
const CASES: Record<string, { program: string; replaced: number }> = {
  postgresql: { program: 'patroni', replaced: 0 },
  mysql: { program: 'mysqld', replaced: 0 },
  rabbitmq: { program: 'flock', replaced: 1 },
};

/** The app, with a file that isn't executable in place of a program in the engine's image. */
const without = (path: string): string => engine.synth({
  change: (object) => {
    const pod = podTemplateOf(object)?.spec;
    const containers = object.kind === 'Job' ? [] : containersOf(pod).filter(({ image }) => image === IMAGES[driver]);
    containers.forEach(({ volumeMounts }) => volumeMounts.push({ name: 'hide', mountPath: path, subPath: 'sql.js' }));
    if (containers.length > 0) pod.volumes.push({ name: 'hide', configMap: { name: 'e2e-load' } });
  },
});

describe('an image that lacks a program', () => {
  const scenario = (name: string, body: () => Promise<void>): void => scenarioWhere(driver in CASES, 'the engine doesn\'t check its image', name, body);
  const { program, replaced } = CASES[driver] ?? {};
  const sentence = `the image lacks ${program}: use the default image, or add this to yours`;
  const uids = async (): Promise<string[]> => (await memberPods()).map(({ metadata }) => metadata.uid);
  let path: string;

  afterAll(discardApp);

  scenario('stops the rolling update with the reason, until it is reverted', async () => {
    await settled();
    path = (await exec(memberName(0), ['sh', '-c', `command -v ${program}`], { container: driver })).trim();
    const before = await uids();

    await apply(without(path));
    print(46, await waitForReason(sentence));

    expect((await uids()).filter((uid) => !before.includes(uid))).toHaveLength(replaced);
    await restore();
    await waitForNoReason();
  });

  scenario('ends the members of a new cluster with the reason, and leaves their volumes empty', async () => {
    await resetNamespaces();
    await installPrograms();

    await apply(without(path));
    print(46, await waitForReason(sentence));

    await waitFor('the termination message', 60, async () =>
      (await kubectl(['get', 'pod', memberName(0), '-o', 'jsonpath={..terminated.message}'])).includes(sentence));
    await startPod('inspect', ['sleep', '600'], { claim: `data-${memberName(0)}` });
    expect((await exec('inspect', ['ls', '-A', '/claim'])).replace('lost+found', '').trim()).toBe('');
  });
});
