import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Size } from 'cdk8s';
import { PatternDefaults, ReplicatedDatabaseProps } from '../../../lib';
import { containersOf, podTemplateOf } from '../../../lib/analysis/objects';
import { INTERPRETER } from '../../../lib/engines/mysql/image';
import { aStore } from '../../backup/given';
import { aLenientChart, aDatabase, mysql, objectsOf } from '../../given';
import { inFolder } from '../../output';

const small = { memory: Size.mebibytes(64) };

function containersWith(props: Partial<ReplicatedDatabaseProps>, defaults?: object): any[] {
  const chart = aLenientChart();
  if (defaults) PatternDefaults.of(chart).set(defaults);
  aDatabase(chart, { engine: mysql(), backup: { store: aStore() }, ...props });
  return objectsOf(chart).flatMap((object) => containersOf(podTemplateOf(object)?.spec));
}

(process.platform === 'linux' ? describe : describe.skip)('a program', () => {
  // a second check of the same pod would fail
  const works = 'echo "python $2"; [ "$1" = -c ] || exit 7; mkdir "$0.checked"';
  const broken = 'echo no libssl >&2; exit 1';

  test.each([
    ['the shell\'s own Python', { 'python3.13': works }, 'python a b\n', 7],
    ['the first Python that starts', { 'python3.13-config': broken, 'python3.14': works }, 'python a b\n', 7],
    ['mysqlsh if that Python doesn\'t start', { 'python3.13': broken }, 'shell\n', 0],
    ['mysqlsh if there is no such Python', {}, 'shell\n', 0],
  ])('runs once, in %s', (_, pythons, stdout, status) => inFolder((folder) => {
    for (const [name, script] of Object.entries({ ...pythons, mysqlsh: 'echo shell' })) {
      writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }
    const [shell, ...args] = INTERPRETER.map((word) => word.replace(/\/usr\/lib\/mysqlsh\/bin|\/dev\/shm/g, folder));
    const env = { PATH: `${folder}:${process.env.PATH}` };
    const run = () => spawnSync(shell, [...args, 'start.py', 'a b'], { env, encoding: 'utf8' });

    expect([run(), run()]).toMatchObject(Array(2).fill({ stdout, status, stderr: '' }));
  }));
});

describe('programs in mysqlsh', () => {
  test('ignore the socket in the option file of the official image', () => {
    const calls = JSON.stringify(containersWith({})).match(/exec mysqlsh \S+/g);

    // seven containers, the server, and its preStop hook
    expect(calls).toEqual(Array(9).fill('exec mysqlsh --no-defaults'));
  });

  test.each([undefined, { resources: { tools: small, helpers: small } }])('have room for it with the defaults %j', (defaults) => {
    const limits = containersWith({}, defaults).map(({ name, resources }) => [name, resources.limits.memory]);

    expect(Object.fromEntries(limits)).toEqual({
      mysql: '1Gi', actor: '256Mi', archiver: '384Mi', credentials: '256Mi', controller: '256Mi', backup: '896Mi', drill: '896Mi',
    });
  });

  test.each([
    ['controller', 'controllerResources', { controllerResources: small }],
    ['credentials', 'credentialsResources', { credentialsResources: small }],
    ['backup', 'backup.resources', { backup: { store: aStore(), resources: small } }],
  ])('get less in the container %s only by %s, with a warning', (container, prop, props) => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();

    expect(containersWith(props).find(({ name }) => name === container).resources.limits.memory).toBe('64Mi');
    expect(warn.mock.calls).toEqual([[expect.stringContaining(
      `${prop}.memory is 64Mi, and the engine's programs may be OOM-killed with less than 256Mi: raise it, or leave it out`)]]);
    warn.mockRestore();
  });
});
