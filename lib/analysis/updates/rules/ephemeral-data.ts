import { KubeObject, idOf, isController, isOfMembers, mapsIn, podSpecOf } from '../../objects';
import { claimTemplatesOf, folderOf } from '../claims';
import { Finding, finding } from '../finding';
import { storeNameOf, versionOf } from '../products';
import type { Update } from '../update';

const STOPS_PODS = ['restart', 'recreated', 'pods-stopped'];
const WITH_POD = ['emptyDir', 'ephemeral'];
const WITHOUT_DATA = ['configMap', 'downwardAPI', 'image', 'projected', 'secret'];
/** The image of a server also has its client programs. */
const CLIENT_COMMAND = /(^|[\s/])(psql|pg_\w+|mysql|mysqldump|mariadb|mongosh?|\w+-(cli|sentinel)|--sentinel|agent|sleep|tail)(\s|$)/;
const SERVER_COMMAND = /entrypoint|\w-server\b|\b(mysqld|mariadbd|mongod|patroni)\b/;
/** The `VOLUME` of each official image. The container runtime puts a temporary folder there, even inside of a claim. */
const OFFICIAL_IMAGE = /^(?:docker\.io\/)?(?:library\/)?([a-z]+)(?:[:@]|$)/;
const DATA_FOLDERS = new Map(Object.entries({
  mariadb: '/var/lib/mysql', mongo: '/data/db', mysql: '/var/lib/mysql', postgres: '/var/lib/postgresql/data', rabbitmq: '/var/lib/rabbitmq',
}));
/** From this version, the image has a folder for each major version in /var/lib/postgresql. */
const POSTGRESQL_18 = 18;

/** Data stores that keep their data in the pod, and whose pods these findings stop. */
export function* ephemeralData(findings: Finding[], update: Update): Iterable<Finding> {
  const stopped = new Set(findings.filter(({ rule }) => STOPS_PODS.includes(rule)).map(({ object }) => idOf(object)));
  for (const workload of update.before.workloads.filter((one) => stopped.has(idOf(one)) && !/Job|DaemonSet/.test(one.kind))) {
    // a new member of this library copies the data from the others
    const isReplicated = isOfMembers(workload) && workload.spec.replicas > 1;
    for (const container of isController(workload) || isReplicated ? [] : mapsIn(podSpecOf(workload).containers)) {
      const [product, commandLine] = [storeNameOf(container.image), [container.command, container.args].flat().join(' ')];
      const isServer = product && (SERVER_COMMAND.test(commandLine) || !CLIENT_COMMAND.test(commandLine)) && !/--sentinel/.test(commandLine);
      const lack = isServer && missingVolume(workload, container, commandLine);
      if (lack) {
        yield finding('volume-replaced', workload, `${product} has ${lack}, so its data is lost with each pod that stops`,
          { severity: 'warning', solution: 'unless it is a cache, export the data before the apply, and give it a claim' });
      }
    }
  }
}

function missingVolume(workload: KubeObject, container: any, commandLine: string): string | undefined {
  const { containers, volumes } = podSpecOf(workload);
  // in a Pod, only the container restarts
  const temporary = [...WITHOUT_DATA, ...workload.kind === 'Pod' ? [] : WITH_POD];
  const lasting = new Set([
    ...mapsIn(volumes).filter((volume) => !temporary.some((source) => volume[source])).map(({ name }) => name),
    ...claimTemplatesOf(workload).map(({ metadata }) => metadata.name),
  ]);
  const pathsOf = ({ volumeMounts }: any) => mapsIn(volumeMounts).filter(({ name }) => lasting.has(name)).map(({ mountPath }) => folderOf(mountPath));
  const paths = pathsOf(container);
  if (paths.length === 0) {
    // a second container of the image is a helper of the first
    return containers.some((other) => storeNameOf(other.image) === storeNameOf(container.image) && pathsOf(other).length > 0)
      ? undefined : 'no persistent volume';
  }
  const folder = dataFolderOf(container, commandLine);
  return folder && !paths.some((path) => `${path}/`.startsWith(`${folder}/`)) ? `no persistent volume at ${folder}` : undefined;
}

/** Returns the folder of an official image, unless the manifest may choose another. */
function dataFolderOf({ image, env, envFrom, volumeMounts }: any, commandLine: string): string | undefined {
  const name = OFFICIAL_IMAGE.exec(image)?.[1] ?? '';
  const isConfigured = envFrom || commandLine.includes('/') || mapsIn(env).some((variable) => /DATA|DIR|BASE$/.test(variable.name) && !/DATABASE$/.test(variable.name))
    || mapsIn(volumeMounts).some(({ mountPath }) => /^\/etc\//.test(mountPath));
  const hasVersions = name === 'postgres' && (versionOf(image)?.[0] ?? POSTGRESQL_18) >= POSTGRESQL_18;
  return isConfigured ? undefined : hasVersions ? '/var/lib/postgresql' : DATA_FOLDERS.get(name);
}
