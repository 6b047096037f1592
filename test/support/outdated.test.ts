import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';
import { ENDS, NEWEST_KUBERNETES, endedSeries, isWatched, outdated, reviews } from './outdated';

describe('support policy', () => {
  const minors = [4, 3, 2, 1, 0].map((age) => `1.${NEWEST_KUBERNETES.minor - age}`);

  test('the newest five Kubernetes minors have a schema', () => {
    expect(readdirSync(join(__dirname, '../schemas')).filter((file) => file.startsWith('v1.'))).toEqual(minors.map((minor) => `v${minor}.json`));
  });

  test.each(['README.md', 'docs/reference/releases.md'])('%s names these minors', (page) => {
    expect(readFileSync(join(__dirname, '../..', page), 'utf8')).toContain(`${minors[0]} to ${minors[4]}`);
  });

  test('Kubernetes, the four engines, Python, restic, PgBouncer and HAProxy have a date', () => {
    expect(reviews().map(({ date }) => date)).toEqual(Array(9).fill(expect.stringMatching(/^\d{4}-\d\d-\d\d$/)));
  });

  test.each([['2029-11-15', false], ['2029-11-14', true], ['2029-99', true], [undefined, true]])('on 2030-03-15, a review of %s is outdated: %s', (date, isOutdated) => {
    expect(outdated(new Date('2030-03-15'), [{ date, advice: 'review' }])).toEqual(isOutdated ? ['review'] : []);
  });

  test.each(Object.entries(ENDS))('each series of %s has ended, or has the date of its end', (engine, ends) => {
    const { supported, ended } = jest.requireActual(`../../lib/engines/${engine}/version`).RELEASES;

    expect([...ended, ...Object.keys(ends)]).toEqual(supported);
  });

  test('a series is reported after its end', () => {
    expect(['2027-01-30', '2027-02-01'].map((day) => endedSeries(new Date(day))))
      .toEqual([[], ['rabbitmq 4.3 has ended: mark it in lib/engines/rabbitmq/version.ts']]);
  });
});

/** A string with a registry and a tag, or any string with a tag that is assigned to an image. */
const IMAGE = /(?:['`](?=[a-z\d.-]+\.[a-z]+\/)|image\w*(?::| =| \?\?) ['`])([a-z][\w./-]*)(?::\$\{|([:@]\w[\w.:@-]*)['`])/gi;

/** Returns the images that source code names, apart from comments, examples and placeholders. */
function imagesIn(source: string): string[] {
  const code = source.replace(/^ *(\/\/|\/?\*).*$/gm, '');
  return [...code.matchAll(IMAGE)].map(([, repository, tag = '']) => repository + tag).filter((image) => !/acme|example\.com|^invalid:/.test(image));
}

describe('default images', () => {
  const read = (file: string): string => readFileSync(join(__dirname, '../..', file), 'utf8');
  const images = readdirSync(join(__dirname, '../../lib'), { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts')).flatMap((file) => imagesIn(read(`lib/${file}`)));

  test('are all watched', () => {
    expect(images).toContain('docker.io/valkey/valkey');
    expect(images.filter((image) => !isWatched(image))).toEqual([]);
  });

  test.each([
    'const TOOL = \'quay.io/tools/rclone:1.70\';',
    'const pod = { image: \'busybox:1.37\' };',
    'return `docker.io/library/mariadb:${version}`;',
    'const IMAGE = \'ghcr.io/cloudnative-pg/pgbouncer:1.0.0\';',
  ])('are found to be unwatched in %s', (source) => {
    expect(imagesIn(source).map(isWatched)).toEqual([false]);
  });

  test('include the name of PgBouncer\'s stand-in', () => {
    expect(images).toContain(/^names='([^ ']*)/m.exec(read('test/e2e/pooler/pgbouncer.image'))![1]);
  });
});
