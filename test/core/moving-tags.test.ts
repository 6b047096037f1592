import { aChart, aWebApp, objectOf } from '../given';

const DIGEST = `@sha256:${'a'.repeat(64)}`;
const imageOf = (tag: string) => objectOf(aWebApp(aChart(), { image: `acme/shop:${tag}` }), 'Deployment', 'api')
  .spec.template.spec.containers[0].image;

describe('the tag of an image', () => {
  test.each([
    'latest', 'main', 'master', 'stable', 'edge', 'nightly', 'develop', 'production', 'lts', 'Stable', 'alpine',
    'stable-alpine3.20', 'latest-pg17', 'main-arm64', 'bookworm-slim', 'main-debug', 'undefined', 'null',
  ])('needs a digest if it moves: %s', (tag) => {
    expect(() => imageOf(tag)).toThrow(`image must not use the tag '${tag}', which can point to a different image`);
    expect(imageOf(`${tag}${DIGEST}`)).toBe(`acme/shop:${tag}${DIGEST}`);
  });

  test.each([
    '1.4.2', 'v2', '1.27-alpine', 'main-3f2a9c1', 'main-deadbee', 'sha-3f2a9c1', 'nightly-20270108', 'stable-2.1',
    'RELEASE.2027-01-08T10-00-00Z', '2.0.0-rc1', 'pr-7', 'php8.3-6.8.1',
  ])('is accepted if it names a version or a build: %s', (tag) => {
    expect(imageOf(tag)).toBe(`acme/shop:${tag}`);
  });
});
