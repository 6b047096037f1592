import { Size } from 'cdk8s';
import { PatternDefaults, ReplicatedDatabaseProps } from '../../../lib';
import { containersOf, podTemplateOf } from '../../../lib/analysis/objects';
import { aStore } from '../../backup/given';
import { aChart, aDatabase, mysql, objectsOf } from '../../given';

const small = { memory: Size.mebibytes(64) };

function containersWith(props: Partial<ReplicatedDatabaseProps>, defaults?: object): any[] {
  const chart = aChart();
  if (defaults) PatternDefaults.of(chart).set(defaults);
  aDatabase(chart, { engine: mysql(), backup: { store: aStore() }, ...props });
  return objectsOf(chart).flatMap((object) => containersOf(podTemplateOf(object)?.spec));
}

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
