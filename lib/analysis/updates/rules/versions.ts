import { KubeObject, componentOf, isOfMembers, podTemplateOf } from '../../objects';
import { claimTemplatesOf, dataMounts } from '../claims';
import { Finding, FindingDetails, finding, kubectl } from '../finding';
import { POSTGRESQL, Product, Version, imageName, productOf, versionOf } from '../products';
import type { Change, Update } from '../update';
import { UPGRADE_PAGE, upgradeInPlace } from './upgrade-in-place';

/** Before this version, the major version of PostgreSQL had two numbers. */
const POSTGRESQL_10 = 10;

/** Another major version, or another product, on existing data. */
export function* majorVersions(change: Change, update: Update): Iterable<Finding> {
  const { before, after } = change;
  const inPlace = upgradeInPlace(change, update);
  if (inPlace) {
    yield inPlace;
    return;
  }
  const [old, next] = [before, after].map(serversOf);
  for (const { name, image } of old) {
    const successor = next.find((server) => server.name === name) ?? (name === old[0].name ? next[0] : undefined);
    const [product, nextProduct] = [image, successor?.image].map(productOf);
    const [from, to] = [image, successor?.image].map(versionOf);
    if (product && nextProduct && (product.origin ?? product.name) !== (nextProduct.origin ?? nextProduct.name)) {
      yield finding('major-version', after, `${nextProduct.name} gets the data of ${product.name}`, { solution: 'create a second workload with another name, and migrate the data' });
    } else if (from && to && ((product && nextProduct) || imageName(image) === imageName(successor!.image))) {
      yield* versionChange(after, name, product, from, to);
    } else if (product && nextProduct && from && !to && !successor!.image.includes('@')) {
      yield finding('major-version', after, `${product.name} changes from version ${from[0]} to a tag without a version, which may be another major version`,
        { solution: 'use a tag with the version' });
    }
  }
}

/** The containers with persistent data. The labels of this library name the product and version of any image. */
function serversOf(workload: KubeObject): { name: string; image: string }[] {
  const [containers, { labels }] = [podTemplateOf(workload)?.spec.containers ?? [], workload.metadata];
  if (isOfMembers(workload) && claimTemplatesOf(workload).length > 0 && labels!['app.kubernetes.io/version']) {
    return [{ name: containers[0]?.name, image: `${labels!['app.kubernetes.io/name']}:${labels!['app.kubernetes.io/version']}` }];
  }
  const mounting = [...new Set(dataMounts(workload).map(({ container }) => container))];
  return mounting.length === 0 && claimTemplatesOf(workload).length > 0 ? containers : mounting;
}

function* versionChange(workload: KubeObject, container: string, product: Product | undefined, from: Version, to: Version): Iterable<Finding> {
  const hasSeries = product?.hasSeries || (product === POSTGRESQL && from[0] < POSTGRESQL_10);
  const [majors, minors] = [to[0] - from[0], hasSeries ? (to[1] ?? NaN) - (from[1] ?? NaN) : 0];
  // a tag of one number is often the number of a build
  if ((!majors && !minors) || (!product && from[1] === undefined)) {
    return;
  }
  const [old, next] = [from, to].map(([major, minor]) => hasSeries && minor !== undefined ? `${major}.${minor}` : major);
  const change = `${product?.name ?? `the container ${container}`} changes from version ${old} to ${next}`;
  if (product === POSTGRESQL) {
    yield finding('major-version', workload, `${change}, which doesn't start on the existing data`, dumpAndImport(workload, container, to[0], majors > 0));
  } else if ((majors || minors) < 0) {
    yield finding('major-version', workload, `${change}, which may not read the data of a newer version`,
      { severity: product ? 'error' : 'warning', solution: 'keep the version, or restore a backup of the older version into new volumes' });
  } else if (product?.isStepwise && !majors && minors > 1) {
    yield finding('major-version', workload, `${change}, which skips a release series`, { solution: `upgrade to ${from[0]}.${from[1]! + 1} first` });
  } else if (product?.name === 'MySQL' && componentOf(workload) === 'database') {
    yield finding('major-version', workload, `${change}, which converts the data so that a rollback is impossible`,
      { solution: 'take a backup, and accept this finding: the members are upgraded one at a time, the primary last (docs/how-to/mysql.md)' });
  } else {
    yield finding('major-version', workload, `${change}, which may convert the data so that a rollback is impossible`,
      { severity: product && majors ? 'error' : 'warning', solution: 'take a backup, and check the upgrade path in the release notes' });
  }
}

function dumpAndImport(workload: KubeObject, container: string, major: number, isNewer: boolean): FindingDetails {
  if (componentOf(workload) !== 'database') {
    return {
      solution: 'create a second database with the new version, and copy the data with a dump or logical replication',
      commands: [`${kubectl('exec', workload, '-c', container, '--', 'pg_dumpall', '-U', 'postgres')} > dump.sql`],
    };
  }
  const successor = `${workload.metadata.name.replace(/-v\d+$/, '')}-v${major}`;
  const way = isNewer ? ' and dataImport (docs/how-to/postgresql-import.md)' : ', and load a dump (docs/guide/everyday-tasks.md)';
  const inPlace = isNewer ? `confirm an upgrade in place with upgradeFrom (${UPGRADE_PAGE}), or ` : '';
  return { solution: `${inPlace}keep the version, and add the database ${successor} with the same databases${way}` };
}
