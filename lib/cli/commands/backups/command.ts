import { randomBytes } from 'crypto';
import type { KubeObject } from '../../../analysis/objects';
import { ClusterReader, KUBECTL_OPTIONS, Kubectl, connect, secondsOf, untilStopped } from '../../cluster';
import { SOURCES_HELP, readManifests } from '../../manifests';
import { Command, ExitCode, InputError, Invocation } from '../../terminal';
import { listerOf } from './lister';
import { isSound, listingText, parseListing } from './listing';
import { POLICIES, RUN, listingObjects } from './listing-pod';
import { ListingRun } from './listing-run';
import { Location, PROPS, findLocation, storeSources } from './location';
import { runNow } from './manual-run';

const LISTING_TIMEOUT = '5m';
const RESOURCES = ['ConfigMap', 'CronJob.batch', 'Deployment.apps', 'StatefulSet.apps', ...Object.keys(POLICIES)];
/** The folder of each prop's keys in the volume of the stores. */
const FOLDERS: { [prop: string]: string } = { backup: 'store/', restoreFrom: 'source/' };

export const command: Command = {
  usage: ['[MANIFESTS...]', '--cluster', '--now', '--drill'],
  options: {
    'now': { description: 'Take a full backup in the cluster, and wait for its result' },
    'drill': { description: 'Test a restore in the cluster, and wait for its result' },
    'cluster': { description: 'Read the configuration from the cluster, instead of manifests' },
    'instance': { value: 'NAME', description: 'The database or broker, if there are several' },
    'of': { choices: PROPS, description: 'The prop whose path is listed, instead of the first that is set' },
    'namespace': { value: 'NAME', short: 'n', description: 'The namespace, instead of that of the manifests or the context' },
    'format': { choices: ['text', 'json'], default: 'text', description: 'The format of the listing' },
    'timeout': { value: 'TIME', description: `Stop after this time: by default ${LISTING_TIMEOUT} for a listing, and otherwise the Job's deadline` },
    'dry-run': { description: 'Print the objects as JSON, and create nothing' },
    ...KUBECTL_OPTIONS,
  },
  details: [
    `${SOURCES_HELP} The default is dist.`,
    'A temporary pod reads the store. With manifests, the namespace needs only the Secrets of the store.',
    'The check fails if the path has no backup, or a problem.',
  ].join('\n'),

  async run(given) {
    if (given.options.now || given.options.drill) {
      return runNow(taskOf(given), given);
    }
    const invocation: Invocation = { ...given, options: { ...given.options, timeout: given.options.timeout ?? LISTING_TIMEOUT } };
    const { options, print, warn } = invocation;
    const seconds = secondsOf(options, 'timeout');
    const location = findLocation(await objectsOf(invocation), options.instance, options.of);
    const name = `${location.name}-list-${randomBytes(3).toString('hex')}`;
    const objects = listingObjects(location, await listerOf(location), name, seconds);
    if (options['dry-run']) {
      const items = [objects.account ?? [], objects.pod, objects.parts].flat();
      print(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, undefined, 2));
      return ExitCode.OK;
    }
    const namespace = options.namespace ?? location.namespace ?? await new Kubectl(options, warn).defaultNamespace();
    const run = new ListingRun(await connect(invocation, namespace), objects);
    await run.checkSecrets(secretsOf(location));
    const leftovers: string[] = [];
    const listing = parseListing(await untilStopped(invocation, (signal) => run.log(signal)
      .catch((error) => Promise.reject(error === signal.reason ? new InputError(error.message) : error))
      .finally(async () => {
        leftovers.push(...await run.cleanUp());
        leftovers.forEach((error) => warn(`error: ${error}`));
      })));
    print(options.format === 'json' ? JSON.stringify(listing, undefined, 2) : listingText(listing));
    if (leftovers.length > 0) {
      return ExitCode.ERROR;
    }
    return isSound(listing) ? ExitCode.OK : ExitCode.FAILED;
  },
};

function taskOf({ args, options }: Invocation): 'backup' | 'drill' {
  const surplus = [options.now && options.drill && '--drill', options.of && '--of', options.format === 'json' && '--format', args[0]].find(Boolean);
  if (surplus) {
    throw new InputError(`${options.now ? '--now' : '--drill'} runs one Job of the cluster, which --instance and --namespace select: leave out '${surplus}'`);
  }
  return options.now ? 'backup' : 'drill';
}

async function objectsOf({ args, options, warn }: Invocation): Promise<KubeObject[]> {
  if (!options.cluster) {
    return (args.length > 0 ? args : ['dist']).flatMap((source) => readManifests(source, warn).objects);
  }
  if (args.length > 0) {
    throw new InputError(`backups needs either --cluster or manifests, got both: leave out '${args[0]}' or --cluster`);
  }
  const kubectl = new Kubectl(options, warn);
  return (await ClusterReader.open(kubectl)).list(RESOURCES, options.namespace ?? await kubectl.defaultNamespace(), `!${RUN}`);
}

function secretsOf({ user, prop }: Location): string[] {
  const secrets = storeSources(user).flatMap(({ secret }) => secret ?? []);
  return [...new Set(secrets.filter(({ items }) => items?.[0].path.startsWith(FOLDERS[prop])).map(({ name }) => name))];
}
