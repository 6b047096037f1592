// @engines postgresql-18
// @needs s3 main readme postgresql-17
// @set-up deploy/set-up.ts
import { statusesOf } from '../../../lib/cli/progress/diagnosis';
import { contentOf, isBroken } from '../../cli/deploy-model/items';
import { RECORD, World, play } from '../../cli/deploy-model/play';
import { SimulatedWorld } from '../../cli/deploy-model/simulated-world';
import { NAMESPACE, kubectl, tryKubectl, waitFor } from '../helpers/cluster';
import { Project, inProject, print } from './project';

const SEEDS = [...Array(20).keys()];
const KINDS = 'deployments,pods,persistentvolumeclaims,secrets,configmaps';

let mockWorld: SimulatedWorld | undefined;
jest.mock('../../../lib/cli/system/process', () => ({
  run: async (program: string, args: string[], options: any) => mockWorld?.call(args, options.input)
    ?? jest.requireActual('../../../lib/cli/system/process').run(program, args, options),
}));

const namespacesOf = (seed: number) => ['one', 'two'].map((name) => `${NAMESPACE}-${seed}-${name}`);
/** The simulation replaces the clock, so all of it runs before the first replay. */
const simulated = (async () => {
  const [project, traces] = [new Project(`${NAMESPACE}-simulated`), []] as [Project, unknown[]];
  for (const seed of SEEDS) {
    mockWorld = new SimulatedWorld();
    traces.push((await play(seed, mockWorld, project.folder, namespacesOf(seed))).trace);
  }
  mockWorld = undefined;
  await project.remove();
  return traces;
})();

function hasSettled(deployment: any, objects: any[]): boolean {
  const { metadata: { name, generation }, status } = deployment;
  if (!isBroken(deployment)) {
    return status.observedGeneration === generation
      && [status.replicas, status.updatedReplicas, status.availableReplicas].every((count) => count === 1);
  }
  return objects.some((pod) => pod.metadata.labels?.name === name
    && contentOf({ ...pod, spec: { template: pod } }) === contentOf(deployment)
    && /Err/.test(JSON.stringify(statusesOf(pod))));
}

function realWorld(projects: Project[]): World {
  const [first] = projects;
  return {
    async deploy(args, { kill }) {
      const outcome = await first.start(['deploy', '--timeout=7m', ...args], kill ? first.killing(kill) : {}).ended;
      // instead of waiting until the lock expires
      for (const { namespace } of outcome.code === null ? projects : []) {
        await tryKubectl(['-n', namespace, 'annotate', 'secret', RECORD, 'cdk8s-patterns/locked-by-']);
      }
      return outcome;
    },
    async kubectl(verb, objects) {
      for (const namespace of new Set(objects.map(({ metadata }) => metadata.namespace))) {
        const items = objects.filter(({ metadata }) => metadata.namespace === namespace);
        const input = JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
        await kubectl(['-n', namespace, verb, '-f-', ...verb === 'delete' ? ['--ignore-not-found'] : []], { input });
      }
    },
    objects: () => waitFor('the end of the rollouts', 180, async () => {
      const all = (await Promise.all(projects.map((project) => project.list(KINDS)))).flat();
      return all.every((one) => one.kind !== 'Deployment' || hasSettled(one, all))
        && all.filter(({ kind }) => kind !== 'Pod');
    }),
  };
}

test.concurrent.each(SEEDS)('the sequence %i has the verdicts and the objects of the model', async (seed) => {
  const expected = (await simulated)[seed];
  await inProject(`${seed}-one`, (one) => inProject(`${seed}-two`, async (two) => {
    await Promise.all(namespacesOf(seed).map((name) => kubectl(['create', 'namespace', name])));

    const { trace, violations, log } = await play(seed, realWorld([one, two]), one.folder, namespacesOf(seed));

    print(`sequence ${seed}: ${trace.map(({ verdict }) => verdict).join('; ')}${process.env.E2E_VERBOSE ? log : ''}`);
    expect({ trace, violations }).toEqual({ trace: expected, violations: [] });
  }));
});
