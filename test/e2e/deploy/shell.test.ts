// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { Size } from 'cdk8s';
import { aBroker, aDatabase, aKeyValueStore, mysql, rabbitmq } from '../../given';
import { NAMESPACE } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { ON_TERMINAL, Project, shows } from './project';

const project = new Project(NAMESPACE);
const storage = { size: Size.gibibytes(10) };
const shell = (name: string, ...args: string[]): string[] => ['shell', name, `--namespace=${NAMESPACE}`, '--', ...args];

beforeAll(() => project.synth((chart) => [
  aDatabase(chart, { engine: mysql(), storage, databases: [{ name: 'blog' }] }, 'posts'),
  aBroker(chart, undefined, { engine: rabbitmq() }),
  aKeyValueStore(chart),
]).succeeds());
afterAll(() => project.remove());

describe('shell', () => {
  test('opens MySQL in its first database, and runs the documented commands', async () => {
    await project.expect(shell('posts'), 0, /^blog$/m, 'create table posts (id int primary key); select database();');
    await runDocumented(documentedCommands('how-to/mysql.md', 'Inspect the cluster'));
  });

  test('exports and imports the definitions of RabbitMQ', async () => {
    expect(await runDocumented(documentedCommands('how-to/rabbitmq.md', 'Inspect the cluster'))).toMatch(/import/i);
  });

  test('passes --help on to the client', () => project.expect(shell('jobs', '--help'), 0, 'Usage: valkey-cli'));

  test('has a prompt on a terminal', async () => {
    const running = project.start(shell('posts'), {}, ON_TERMINAL);
    await shows(running, 'mysql>');

    running.child.stdin!.write('exit\n');

    expect(await running.ended).toMatchObject({ code: 0 });
  });

  test('signs in to the primary of Valkey', () => project.expect(shell('jobs', 'SET', 'a', 'b'), 0, /^OK$/m));
});
