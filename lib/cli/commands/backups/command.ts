import { randomBytes } from 'crypto';
import { CLUSTER_OPTIONS, Session, manifestsOf, nameAndSources, openSession } from '../../cluster';
import { SOURCES_HELP } from '../../manifests';
import {
  Location, PROPS, RUN, STORE_RESOURCES, TemporaryPod, findLocation, listingObjects, runNow, storeSecrets,
} from '../../stores';
import { untilStopped } from '../../system';
import { Command, ExitCode, InputError, Invocation, formatOption, secondsOf } from '../../terminal';
import { listerOf } from './lister';
import { isSound, listingText, parseListing } from './listing';

const LISTING_TIMEOUT = '5m';

export const command: Command = {
  usage: ['[NAME] [SOURCE...]', '[NAME] --cluster', '[NAME] --now', '[NAME] --drill'],
  options: {
    'now': { description: 'Takes a full backup in the cluster, and waits for its result' },
    'drill': { description: 'Tests a restore in the cluster, and waits for its result' },
    'cluster': { description: 'Reads the configuration from the cluster, instead of manifests' },
    'instance': { value: 'NAME', description: 'The same as the argument NAME: the server, if there are several' },
    'of': { choices: PROPS, description: 'The prop whose path is listed, instead of the first that is set' },
    'namespace': { value: 'NAME', short: 'n', description: 'The namespace, instead of that of the manifests or the context' },
    'format': formatOption(['text', 'json']),
    'timeout': { value: 'TIME', description: `Stops after this time: by default ${LISTING_TIMEOUT} for a listing, and otherwise the Job's deadline` },
    'dry-run': { description: 'Prints the objects as JSON, and creates nothing' },
    ...CLUSTER_OPTIONS,
  },
  details: [
    `${SOURCES_HELP} The default is the stage, the cluster with NAME, or dist.`,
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
    const { location, session } = await locate(invocation);
    const name = `${location.name}-list-${randomBytes(3).toString('hex')}`;
    const objects = listingObjects(location, await listerOf(location), name, seconds);
    if (options['dry-run']) {
      const items = [objects.account ?? [], objects.pod, objects.parts].flat();
      print(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, undefined, 2));
      return ExitCode.OK;
    }
    const placed = { ...invocation, options: { ...options, namespace: options.namespace ?? location.namespace } };
    const run = new TemporaryPod(session ?? await openSession(placed, { builtInOnly: true }), objects);
    await run.checkSecrets(storeSecrets(location));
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

function taskOf(invocation: Invocation): 'backup' | 'drill' {
  const [{ options }, { sources }] = [invocation, nameAndSources(invocation)];
  const surplus = [options.now && options.drill && '--drill', options.of && '--of', options.format === 'json' && '--format', sources[0]]
    .find(Boolean);
  if (surplus) {
    throw new InputError(`${options.now ? '--now' : '--drill'} runs one Job of the cluster, which NAME and --namespace select: leave out '${surplus}'`);
  }
  return options.now ? 'backup' : 'drill';
}

/** Returns the session too if it has read the cluster. */
async function locate(invocation: Invocation): Promise<{ location: Location; session?: Session }> {
  const [{ args, options }, { name, sources }] = [invocation, nameAndSources(invocation)];
  if (options.cluster && sources.length > 0) {
    throw new InputError(`backups needs either --cluster or manifests, got both: leave out '${sources[0]}' or --cluster`);
  }
  const isOnlyNamed = args.length > 0 && sources.length === 0 && options.stage === undefined;
  if (!options.cluster && !isOnlyNamed) {
    const objects = (await manifestsOf(invocation, sources)).flatMap((manifests) => manifests.objects);
    return { location: findLocation(objects, 'the manifests', name, options.of) };
  }
  const session = await openSession(invocation);
  const objects = await session.cluster.list(STORE_RESOURCES, session.namespace, `!${RUN}`);
  return { location: findLocation(objects, `the namespace ${session.namespace}`, name, options.of), session };
}
