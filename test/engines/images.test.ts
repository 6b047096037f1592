import { spawnSync } from 'child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { Size } from 'cdk8s';
import { MessageBroker, PostgresImage, PostgresVersion, PostgresqlEngineProps } from '../../lib';
import { containersOf, podTemplateOf } from '../../lib/analysis/objects';
import { aStore } from '../backup/given';
import { aChart, aLenientChart, aDatabase, mysql, objectsOf, postgresql, rabbitmq } from '../given';
import { anOperatorDatabase, postgresqlWith } from '../replicated/cloudnative-pg/given';

const warn = jest.spyOn(console, 'warn').mockImplementation();

const ofRelease = (release: string, props: Partial<PostgresqlEngineProps> = {}) =>
  ({ engine: postgresqlWith({ version: PostgresVersion.of(release), ...props }) });

/** The error or the warnings of a synthesis. */
function findings(create: () => any): string[] {
  warn.mockClear();
  try {
    objectsOf(create());
  } catch (error) {
    return [`error: ${(error as Error).message}`];
  }
  return warn.mock.calls.flat();
}

describe('a release of Percona\'s image', () => {
  const ROWS: [part: string, without: string[], unknown: string[], complete: string[]][] = [
    ['Patroni', ['16.0', '16.8', '17.0', '17.4', '18.0'], ['16.9', '17.5'], ['16.10', '17.6', '17.100', '18.1']],
    ['pg_cron', ['16.12', '17.8', '18.2'], ['16.13', '17.9', '18.3'], ['16.14', '17.10', '18.4']],
    ['pg_tde', ['16.10', '16.15'], ['16.16'], ['17.6', '18.1']],
  ];
  const each = (column: 1 | 2 | 3) => test.each(ROWS.flatMap((row) => row[column].map((release) => [release, row[0]])));
  const findingsOf = (release: string, part: string) =>
    findings(() => aDatabase(aLenientChart(), ofRelease(release, { extensions: part === 'Patroni' ? [] : [{ name: part }] })));

  each(1)('%s causes a warning, because it has no %s', (release, part) => {
    expect(findingsOf(release, part))
      .toEqual([expect.stringContaining(`warning: [shop/orders] Percona's image of PostgreSQL ${release} has no ${part}: use `)]);
  });

  each(2)('%s causes a warning, because it may have no %s', (release, part) => {
    expect(findingsOf(release, part))
      .toEqual([expect.stringContaining(`warning: [shop/orders] Percona's image of PostgreSQL ${release} may have no ${part}: use `)]);
  });

  each(3)('%s has %s', (release, part) => expect(findingsOf(release, part)).toEqual([]));

  test('is checked if only the image names it', () => {
    const image = PostgresImage.percona(PostgresVersion.of('17.4'));

    expect(findings(() => aDatabase(aLenientChart(), ofRelease('17.12', { image })))).toContainEqual(expect.stringContaining('17.4 has no Patroni'));
  });
});

describe('a custom image of PostgreSQL', () => {
  const findingsOf = (image: string) =>
    findings(() => aDatabase(aChart(), ofRelease('17.4', { image: PostgresImage.of({ image, user: 999, programs: '/usr/bin' }) })));

  test.each(['ghcr.io/acme/postgres:17.4', 'acme/postgres:17.4'])('can have any release: %s', (image) => {
    expect(findingsOf(image)).toEqual([]);
  });

  test.each(['postgres:17.4', 'docker.io/library/postgres:17.4', 'bitnami/postgresql:17.4.0', 'ghcr.io/cloudnative-pg/postgresql:17.4'])(
    'causes a warning if it is known to have no Patroni: %s', (image) => {
      expect(findingsOf(image)).toEqual([expect.stringContaining(`the image '${image}' has no Patroni`)]);
    });
});

describe('a release of CloudNativePG\'s image', () => {
  test.each([['16.9', '16.10'], ['17.5', '17.6']])('%s causes a warning without imageName, and %s is the first', (release, first) => {
    expect(findings(() => anOperatorDatabase(aLenientChart(), ofRelease(release))))
      .toEqual([expect.stringMatching(`^warning: .*postgresql:${release}-standard-trixie: use PostgreSQL ${first} or newer, or set imageName`)]);
    expect(findings(() => anOperatorDatabase(aLenientChart(), { ...ofRelease(release), imageName: `acme/postgres:${release}` }))).toEqual([]);
    expect(findings(() => anOperatorDatabase(aLenientChart(), ofRelease(first)))).toEqual([]);
  });
});

const describeWithShell = process.platform === 'linux' ? describe : describe.skip;

describeWithShell.each([
  ['python3', 'percona', () => aDatabase(aChart(), { engine: postgresql(), backup: { store: aStore() } })],
  ['mysqlsh', 'library/mysql', () => aDatabase(aChart(), { engine: mysql(), backup: { store: aStore() } })],
  ['bash', 'library/rabbitmq', () => new MessageBroker(aChart(), 'events', { engine: rabbitmq(), storage: { size: Size.gibibytes(10) } })],
])('an image without %s', (interpreter, image, create) => {
  let folder: string;
  const commands = (): string[][] => objectsOf(create()).flatMap((object) => containersOf(podTemplateOf(object)?.spec))
    .filter((container) => container.image.includes(image)).map(({ command }) => command);
  const run = ([, ...args]: string[]) => spawnSync('/bin/sh', args.map((word) => word.replace(/\/dev\/(termination-log|shm)/g, (_, name) =>
    name === 'shm' ? folder : join(folder, 'log')).replace('/usr/lib/mysqlsh', folder)),
  { env: { PATH: folder }, encoding: 'utf8' });

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'image-'));
    ['tee', 'mktemp'].forEach((program) => symlinkSync(`/usr/bin/${program}`, join(folder, program)));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  test('is named in the termination message of each container', () => {
    expect(commands()).not.toEqual([]);
    for (const command of commands()) {
      rmSync(join(folder, 'log'), { force: true });

      expect(run(command).status).toBe(1);
      expect(readFileSync(join(folder, 'log'), 'utf8')).toMatch(new RegExp(`^the image lacks ${interpreter}.*: use the default image.*\n$`));
    }
  });

  test('works once it has that interpreter', () => {
    writeFileSync(join(folder, interpreter), '#!/bin/sh\necho started\n', { mode: 0o755 });

    expect(new Set(commands().map((command) => run(command).stdout))).toEqual(new Set(['started\n']));
  });
});
