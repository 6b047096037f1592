import { randomBytes } from 'crypto';
import { CLUSTER_OPTIONS, manifestsOf, nameAndSources, openSession } from '../../cluster';
import { Instance, PRODUCTS, findMembers } from '../../databases';
import { SOURCES_HELP, readManifests } from '../../manifests';
import { untilStopped } from '../../system';
import { Command, ExitCode, InputError, Invocation, formatOption, secondsOf } from '../../terminal';
import { certificatesFor } from './certificate';
import { isolatedCopy } from './isolated-copy';
import { loadObjects } from './load-pod';
import { Plan, Proof } from './proof';
import { FORMATS } from './report';
import { SCENARIOS } from './scenarios';
import { suppliedObjects } from './secrets';

type Options = Invocation['options'];

const [MIN_RATE, MAX_RATE] = [5, 200];
const MAX_REPEATS = 100;
/** With the highest rate, this bounds the size of the ledger. */
const MAX_HOURS = 4;

export const command: Command = {
  usage: ['--engine NAME', '[NAME] [SOURCE]'],
  options: {
    'engine': { choices: PRODUCTS.map(({ name }) => name), description: 'Tests three members with the default settings' },
    'instance': { value: 'NAME', description: 'The same as the argument NAME: the server to copy, if there are several' },
    'namespace': { value: 'NAME', short: 'n', description: 'A new or empty namespace, instead of prove-<random>' },
    'storage-class': { value: 'NAME', description: 'Another StorageClass for the members' },
    'image': { value: 'IMAGE', description: 'Another image for the server' },
    'with': { value: 'FILE', multiple: true, description: 'Secrets and ConfigMaps for the copy, such as certificates and image pull Secrets' },
    'scenario': { value: 'NAME', choices: Object.keys(SCENARIOS), multiple: true, description: 'Runs only these scenarios' },
    'repeat': { value: 'N', default: '1', description: 'How often the scenarios run' },
    'rate': { value: 'N', default: '50', description: 'Writes per second' },
    'max-pause': { value: 'TIME', description: 'Fails if writes pause for longer' },
    'max-recovery': { value: 'TIME', default: '5m', description: 'Fails if the members need longer to be ready after a fault' },
    'timeout': { value: 'TIME', default: '30m', description: 'Stops and cleans up after this time' },
    'format': formatOption(Object.keys(FORMATS)),
    'dry-run': { description: 'Prints the objects as JSON, without the values of Secrets, and uses no cluster' },
    ...CLUSTER_OPTIONS,
  },
  details: [
    'Scenarios:',
    ...Object.entries(SCENARIOS).map(([name, { description }]) => `  ${name}: ${description}`),
    '',
    SOURCES_HELP,
    'An inconclusive run and an incomplete clean-up count as errors.',
  ].join('\n'),

  async run(invocation) {
    const { options, print, warn } = invocation;
    const plan = await planOf(invocation);
    if (options['dry-run']) {
      const items = plan.objects.map((object) => object.kind === 'Secret' ? { ...object, data: undefined, stringData: undefined } : object);
      print(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, undefined, 2));
      return ExitCode.OK;
    }
    const session = await openSession(invocation, { ownNamespace: plan.namespace });
    const report = await untilStopped(invocation, (signal) => new Proof(session, plan, signal, warn).run());
    print(FORMATS[options.format](report));
    if (report.verdict === 'failed') {
      return ExitCode.FAILED;
    }
    return report.verdict === 'passed' && report.leftovers.length === 0 ? ExitCode.OK : ExitCode.ERROR;
  },
};

async function planOf(invocation: Invocation): Promise<Plan> {
  const [{ options, warn }, { name, sources }] = [invocation, nameAndSources(invocation)];
  const { engine, image, namespace = `prove-${randomBytes(4).toString('hex')}`, 'storage-class': storageClass } = options;
  if (engine ? invocation.args.length > 0 : sources.length > 1 || (sources.length === 0 && !options.stage)) {
    throw new InputError(`prove needs either --engine or one source of manifests, got ${engine ? 'both' : `${sources.length} sources`}: `
      + 'see cdk8s-patterns prove --help');
  }
  if (!/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(namespace) || /^(default$|kube-)/.test(namespace)) {
    throw new InputError(`--namespace must be a DNS label other than default and kube-*, got '${namespace}': use a name such as prove`);
  }
  const [perSecond, timeout] = [integerOf(options, 'rate', MIN_RATE, MAX_RATE), secondsOf(options, 'timeout', MAX_HOURS)];
  const repeats = integerOf(options, 'repeat', 1, MAX_REPEATS);
  const limits = { maxRecoverySeconds: secondsOf(options, 'max-recovery'), maxPauseSeconds: options['max-pause'] && secondsOf(options, 'max-pause') };
  const manifests = engine
    ? (await import('../../databases/default-instance')).defaultInstance(engine, namespace, { image })
    : (await manifestsOf(invocation, sources))[0].objects;
  const members = findMembers(manifests, name);
  if (!engine && members.metadata.namespace === namespace) {
    throw new InputError(`--namespace is '${namespace}', where the manifests deploy ${members.metadata.name}: name another one, or leave it out`);
  }
  const instance = isolatedCopy(manifests, members, { namespace, storageClass, image });
  const given = options.with.flatMap((source: string) => readManifests(source, warn).objects);
  instance.objects.unshift(...certificatesFor(members, manifests, given, namespace));
  const supplied = suppliedObjects(instance, given, namespace);
  const objects = [...supplied, ...instance.objects, ...loadObjects(instance, perSecond, timeout)];
  const scenarios = Array(repeats).fill(scenariosFor(instance, options.scenario)).flat();
  return { namespace, instance, objects, scenarios, perSecond, ...limits };
}

function scenariosFor({ name, product, objects }: Instance, named: string[]): string[] {
  const possible = Object.keys(SCENARIOS)
    .filter((one) => !(SCENARIOS[one].needsPersistence && product.isCache?.(objects)));
  const other = named.find((one) => !possible.includes(one));
  if (other !== undefined) {
    throw new InputError(`--scenario ${other} tests the data on volumes, and ${name} is a cache: `
      + `use ${possible.join(', ')}`);
  }
  return named.length > 0 ? named : possible;
}

function integerOf(options: Options, name: string, min: number, max: number): number {
  const value = /^\d+$/.test(options[name]) ? Number(options[name]) : NaN;
  if (!(value >= min && value <= max)) {
    throw new InputError(`--${name} must be an integer from ${min} to ${max}, got '${options[name]}'`);
  }
  return value;
}
