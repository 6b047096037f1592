import { DatabaseEngine, PostgresImage, PostgresVersion, PostgresqlEngineProps, ReplicatedDatabaseProps } from '../../../lib';
import { rollbackOf } from '../../../lib/cli/releases/rules';
import { analyzeUpdate } from '../../../lib/analysis/updates';
import { deployed } from '../../analysis/deploy/given';
import { aStore } from '../../backup/given';
import { aLenientChart, objectOf, objectsOf, warningsOf } from '../../given';
import { sampleOf } from '../../sweep';
import { database, testRejected } from '../../wrong-inputs/table';

const { V16, V17, V18 } = PostgresVersion;
const UPGRADE = { version: V18, upgradeFrom: V17 };
const image = (major: number) => PostgresImage.of({ image: `ghcr.io/acme/postgres:${major}.1`, user: 999, programs: `/opt/${major}/bin` });
const cluster = (engine: PostgresqlEngineProps, props: Partial<ReplicatedDatabaseProps> = {}) =>
  database({ engine: DatabaseEngine.postgresql(engine), ...props });
const podOf = (engine: PostgresqlEngineProps) => objectOf(cluster(engine)(aLenientChart()), 'StatefulSet', 'orders').spec.template.spec;

describe('the members of a major upgrade', () => {
  test.each<[string, PostgresqlEngineProps, string, string]>([
    ['Percona\'s image', UPGRADE, `docker.io/percona/percona-distribution-postgresql:${V17.version}`, '/usr/pgsql-17/bin'],
    ['a custom image', { ...UPGRADE, image: image(18), upgradeFromImage: image(17) }, 'ghcr.io/acme/postgres:17.1', '/opt/17/bin'],
  ])('copy the old programs from %s', (_, engine, name, programs) => {
    const [init] = podOf(engine).initContainers;

    expect([init.image, init.command.at(-1)]).toEqual([name, programs]);
    expect(init.volumeMounts).toContainEqual(expect.objectContaining({ mountPath: '/opt/upgrade-from' }));
  });

  test('are the only ones with its programs', () => {
    expect(JSON.stringify(podOf(UPGRADE))).toContain('postgresql-upgrade-python');
    expect(JSON.stringify(podOf({ version: V18 }))).not.toMatch(/upgrade/i);
  });
});

describe('diff and deploy', () => {
  const findings = (before: PostgresqlEngineProps, after: PostgresqlEngineProps, members = 3) =>
    analyzeUpdate(objectsOf(cluster(before, { members })(aLenientChart())), objectsOf(cluster(after, { members })(aLenientChart()))).findings
      .filter(({ rule, severity }) => ['major-version', 'irreversible'].includes(rule) || severity === 'error')
      .map(({ severity, rule, message, solution }) => `${severity} ${rule}: ${message}: ${solution}`);

  test.each(sampleOf<[string, PostgresqlEngineProps, PostgresqlEngineProps, RegExp]>([
    ['an upgrade', { version: V17 }, UPGRADE, /^error irreversible: pg_upgrade .* 17 to 18/],
    ['one over two versions', { version: V16 }, { version: V18, upgradeFrom: V16 }, /^error irreversible: .* 16 to 18/],
    ['a second one', { version: V17, upgradeFrom: V16 }, UPGRADE, /^error irreversible: .* 17 to 18/],
    ['a late confirmation', { version: V18 }, UPGRADE, /^error irreversible/],
    ['a missing confirmation', { version: V17 }, { version: V18 }, /^error major-version: .* with upgradeFrom/],
    ['the confirmation of an earlier upgrade', { version: V17, upgradeFrom: V16 }, { version: V18, upgradeFrom: V16 }, /^error .* runs 17/],
    ['a wrong old version', { version: V16 }, UPGRADE, /^error major-version: upgradeFrom is PostgreSQL 17, but the cluster runs 16/],
    ['a revert', UPGRADE, { version: V17 }, /^warning major-version: .* is reverted/],
  ], 3))('report %s, and never roll it back', (_, before, after, expected) => {
    expect(findings(before, after)).toEqual([expect.stringMatching(expected)]);
    expect(rollbackOf(deployed(cluster(before), cluster(after))).obstacles).not.toEqual([]);
  });

  test('name the risk of a single member', () => {
    const warnings = warningsOf(() => expect(findings({ version: V17 }, UPGRADE, 1)[0]).toContain('no replica keeps the old data'));

    expect(warnings.join()).toContain('it has one member');
  });

  test.each([['remains', { ...UPGRADE, parameters: { work_mem: '9MB' } }], ['is removed', { version: V18 }]])('report nothing if the prop %s', (_, after) => {
    expect(findings(UPGRADE, after)).toEqual([]);
  });
});

testRejected('a major upgrade', [
  ['from the same version', cluster({ version: V17, upgradeFrom: PostgresVersion.of('17.6') }),
    '[shop/orders] upgradeFrom must be a supported major version below 17, got \'17.6\': give the version that the cluster runs now'],
  ['of a standby cluster', cluster(UPGRADE, { databases: [{ name: 'orders' }], restoreFrom: { store: aStore(), path: 'old', standby: true } }),
    '[shop/orders] upgradeFrom can\'t upgrade a standby cluster, which replays the WAL of its source: upgrade the source, and create the standby again'],
  ['with logical slots', cluster({ ...UPGRADE, logicalSlots: [{ name: 'cdc', database: 'orders' }] }),
    '[shop/orders] upgradeFrom can\'t keep logicalSlots: remove and drop the slots before the upgrade, and declare them again when you remove upgradeFrom'],
  ['without the old custom image', cluster({ ...UPGRADE, image: image(18) }),
    '[shop/orders] upgradeFrom needs the old programs, and image is a custom one: set upgradeFromImage to the image that the cluster runs now'],
  ['to an image with another user', cluster({ ...UPGRADE, upgradeFromImage: image(17) }),
    '[shop/orders] upgradeFromImage has the user 999, who owns the data, and the new image has 26: use images with the same user'],
  ['with only the old image', cluster({ version: V18, upgradeFromImage: image(17) }),
    '[shop/orders] upgradeFromImage has no effect without upgradeFrom: leave it out'],
]);
