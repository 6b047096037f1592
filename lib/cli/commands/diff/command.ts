import { existsSync } from 'fs';
import { commandLine, idOf, inNamespace } from '../../../analysis/objects';
import { PLUGINS } from '../../../analysis/reachability';
import {
  Finding, SEVERITIES, UpdateOptions, acknowledge, allowanceProblem, analyzeUpdate, failures,
} from '../../../analysis/updates';
import { CLUSTER_OPTIONS, KUBECTL_OPTIONS, ProjectStage, Session, checkManifests, liveObjects, openSession } from '../../cluster';
import { DiffReport, Manifests, SOURCES_HELP, json, readManifests, text } from '../../manifests';
import { commitCalled, forgottenImage, readHistory, withCheckout } from '../../releases';
import { git } from '../../system';
import { Command, ExitCode, InputError, Invocation, formatOption } from '../../terminal';
import { markdown } from './markdown';
import { sarif } from './sarif';

const FORMATS: { [name: string]: (report: DiffReport) => string } = { text, json, sarif, markdown };

/** `cdk8s-patterns diff`. */
export const command: Command = {
  usage: ['OLD NEW', '--cluster NEW', '--stage NAME [REVISION]'],
  options: {
    'format': formatOption(Object.keys(FORMATS)),
    'fail-on': { choices: [...SEVERITIES, 'never'], value: 'SEVERITY', default: 'error', description: 'The lowest severity that fails: error, warning, note, never' },
    'allow': { value: 'RULE[:KIND/NAME]', multiple: true, description: 'Accepts the findings of a rule, for all objects or for one' },
    'namespace': { value: 'NAME', short: 'n', description: 'The namespace of objects without one' },
    'server-side': { description: 'The manifests are applied server-side' },
    'network-plugin': { choices: Object.keys(PLUGINS), value: 'NAME', default: 'standard', description: Object.keys(PLUGINS).join(', ') },
    'allow-empty': { description: 'Accepts a source without objects, for a first installation or a removal' },
    'cluster': { description: 'Compares with the objects in the cluster, which are only read' },
    'selector': { value: 'LABELS', short: 'l', description: 'The objects in the cluster that count as removed if NEW lacks them' },
    ...CLUSTER_OPTIONS,
  },
  details: 'Without a source, it synthesises the stage, and compares it with its cluster.\n'
    + `With a git revision, it compares the stage with that of then, and needs no cluster.\n${SOURCES_HELP}\n`
    + 'A revision without a path has the path of the other source: cdk8s-patterns diff origin/main dist',
  async run(given) {
    const invocation = isOfStage(given) ? { ...given, options: { ...given.options, cluster: true } } : given;
    const { options, print } = invocation;
    checkArguments(invocation);
    const { findings, objects } = options.cluster ? await compareWithCluster(invocation) : await compareSources(invocation);
    const acknowledged = acknowledge(findings, options.allow);
    print(FORMATS[options.format]({ findings: acknowledged, objects }));
    return options['fail-on'] !== 'never' && failures(acknowledged, options['fail-on']).length > 0 ? ExitCode.FAILED : ExitCode.OK;
  },
};

function isOfStage({ args, options }: Invocation): boolean {
  return options.stage !== undefined && args.length === 0;
}

function isOfRevision({ args, options }: Invocation): boolean {
  return options.stage !== undefined && args.length === 1 && !options.cluster;
}

function checkArguments(invocation: Invocation): void {
  const { args, options } = invocation;
  if (args.length !== (options.cluster ? 1 : 2) && !isOfStage(invocation) && !isOfRevision(invocation)) {
    throw new InputError(`diff compares OLD NEW, or --cluster NEW, got ${args.length} ${args.length === 1 ? 'source' : 'sources'}: see cdk8s-patterns diff --help`);
  }
  if (args[0] === '-' && args[1] === '-') {
    throw new InputError('only one source can be standard input: write the other to a file');
  }
  const needsCluster = ['selector', ...Object.keys(KUBECTL_OPTIONS)].find((name) => options[name] && !options.cluster);
  if (needsCluster) {
    throw new InputError(`--${needsCluster} has no effect without --cluster: leave it out`);
  }
  const problem = options.allow.map(allowanceProblem).find(Boolean);
  if (problem) {
    throw new InputError(`--allow ${problem}`);
  }
}

function read({ args, options, warn }: Invocation): Manifests[] {
  const gitPath = args.map((source) => existsSync(source) ? source : /:(.*)/s.exec(source)?.[1]).find(Boolean);
  return args.map((source) => readManifests(source, warn, { gitPath, allowEmpty: options['allow-empty'] }));
}

function updateOptions({ options }: Invocation): UpdateOptions {
  return { namespace: options.namespace, serverSide: options['server-side'], networkPlugin: PLUGINS[options['network-plugin'] as keyof typeof PLUGINS] };
}

/** Returns the manifests of the stage at a git revision, and those of the working tree. */
async function synthesizeBoth(invocation: Invocation): Promise<Manifests[]> {
  const [{ args: [revision], warn }, stage] = [invocation, ProjectStage.named(invocation)!];
  const { folder } = stage.targets;
  const commit = commitCalled(folder, revision);
  if (commit === undefined) {
    throw new InputError(`a stage is compared with a git revision, got '${revision}': check the name, or fetch it`);
  }
  const next = (await stage.synthesize()).manifests;
  // the commit that adds the project has nothing to be compared with
  if (git(folder, 'cat-file', '-e', `${commit}:./package.json`) === undefined) {
    return [{ ...next, objects: [], origins: new Map() }, next];
  }
  const old = await withCheckout(folder, commit, warn, { run: (then) => stage.synthesize(stage.variables, then) });
  return [old.manifests, next];
}

async function compareSources(invocation: Invocation): Promise<DiffReport> {
  const { namespace } = invocation.options;
  const [old, next] = isOfRevision(invocation) ? await synthesizeBoth(invocation) : read(invocation);
  const { findings, objects } = analyzeUpdate(old.objects, next.objects, updateOptions(invocation));
  return { findings: located(findings, [old, next], namespace), objects };
}

async function compareWithCluster(invocation: Invocation): Promise<DiffReport> {
  const { options, warn } = invocation;
  const manifests = read(invocation);
  const session = await openSession(invocation, { manifests, synthesizes: isOfStage(invocation) });
  const [{ kubectl, cluster, namespace }, next] = [session, manifests[0] ?? await nextRelease(session)];
  const { previous, others } = await liveObjects(cluster, next.objects, { namespace, selector: options.selector, warn });
  const { findings, objects } = analyzeUpdate(previous, next.objects, { ...updateOptions(invocation), namespace, others });
  // a command must not reach another cluster than the comparison
  const forCluster = (line: string) => line.replace(/(?<=^|^kubectl patch pv \$\()kubectl/g, () => commandLine('kubectl', ...kubectl.flags));
  return { findings: located(findings.map((found) => ({ ...found, commands: found.commands?.map(forCluster) })), [next], namespace), objects };
}

/** Returns the manifests that `deploy` would apply, as far as the user may read the history. */
async function nextRelease(session: Session): Promise<Manifests> {
  const stage = session.stage!;
  const [{ manifests }, history] = await Promise.all([stage.synthesize(), readHistory(session).catch(() => [])]);
  checkManifests(session, [manifests]);
  const forgotten = forgottenImage(stage, history, manifests.objects, true);
  if (forgotten && !forgotten.isOlder) {
    session.warn(`warning: deploy will stop, because ${forgotten.message}`);
  }
  return forgotten?.isOlder ? (await forgotten.keep(stage, session.warn)).manifests : manifests;
}

/** Adds the place of each object in the last source that has it. An object that is only in the cluster gets the start of the first file. */
function located(findings: Finding[], sources: Manifests[], namespace: string | undefined): DiffReport['findings'] {
  const origins = new Map(sources.flatMap((source) => [...source.origins]).map(([object, origin]) => [idOf(inNamespace(object, namespace)), origin]));
  const [first] = origins.values();
  return findings.map((found) => ({ ...found, location: origins.get(idOf(found.object)) ?? (first && { ...first, line: 1 }) }));
}
