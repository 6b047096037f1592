import { spawn, spawnSync } from 'child_process';
import { once } from 'events';
import { setTimeout } from 'timers/promises';
import { Chart, Size } from 'cdk8s';
import * as fc from 'fast-check';
import { PersistentFolder, Volume } from '../../../lib';
import {
  KubeObject, ObjectSet, containersOf, followsPodsOf, podTemplateOf, selects,
} from '../../../lib/analysis/objects';
import { Endpoint, LabelSet, networkOf, reaches } from '../../../lib/analysis/reachability';
import { TASK_LABEL, statusOf } from '../../../lib/cli/progress/diagnosis';
import { END_LINE, afterAttach } from '../../../lib/cli/commands/run/launcher';
import { Plan, TaskObjects } from '../../../lib/cli/commands/run/plan';
import type { Process } from '../../../lib/cli/cluster/tasks/pod';
import { namespacesOfServers, policiesOfTask } from '../../../lib/cli/commands/run/policies';
import { sourceOf } from '../../../lib/cli/cluster/tasks/source';
import { Build, clusterAfter, manifestsOf } from '../../analysis/deploy/given';
import { aDatabase, aMigration, aScheduledJob, aStatefulApp, aWebApp, aWorker } from '../../given';
import { runs } from '../../sweep';
import { invoke } from '../invoke';

const NAMESPACE_LABELS = { 'kubernetes.io/metadata.name': 'shop' };
const PROCESS: Process = { command: ['rake'], input: 'pipe' };
const objectsOf = (build: Build): KubeObject[] => clusterAfter(manifestsOf(build)).all;

const SHOP = objectsOf((chart) => {
  const [orders, stock] = [aDatabase(chart), aDatabase(chart, {}, 'stock')];
  const [api, mailer] = [aWebApp(chart, { metadata: { labels: { team: 'a' } } }), aWorker(chart)];
  const migrate = aMigration(chart, { before: [api] });
  [api, aScheduledJob(chart), migrate].forEach((client) => client.connectTo(orders, { env: { URL: 'uri' } }));
  mailer.connectTo(stock);
  mailer.connectTo(api);
});

function taskOf(name: string, objects = SHOP, process = PROCESS): TaskObjects {
  const all = new ObjectSet(objects);
  const plan = new Plan(sourceOf(name, 'shop', all), all, all.ofType('NetworkPolicy'), NAMESPACE_LABELS);
  return plan.objectsFor(process, 60);
}

const named = (kind: string, name: string): KubeObject =>
  SHOP.find((one) => one.kind === kind && one.metadata.name.startsWith(name))!;

describe.each([['api', 'Deployment'], ['mailer', 'Deployment'], ['report', 'CronJob'], ['migrate', 'Job']])(
  'the pod of run %s', (name, kind) => {
    const { job, policies } = taskOf(name);
    const { metadata: { labels }, spec } = job.spec.template;
    const app = podTemplateOf(named(kind, name)).spec;

    test('has the user, the variables and the files of the program, and no helper', () => {
      const { image, env, volumeMounts, securityContext } = containersOf(app).find((one) => one.name === name);

      expect(containersOf(spec)).toEqual([expect.objectContaining({
        image,
        volumeMounts,
        securityContext,
        command: ['rake'],
        env: env.filter((one: any) => one.name !== 'AFTER_MIGRATE'),
      })]);
      expect(spec).toMatchObject({ serviceAccountName: app.serviceAccountName, securityContext: app.securityContext });
      expect(JSON.stringify(spec)).not.toMatch(/Probe|"ports"|"127\.|api-token|AntiAffinity|topologySpread/);
    });

    test('is selected by no Service, budget, workload or policy of the app', () => {
      const selectors = SHOP.flatMap(({ kind: type, spec: { selector, podSelector } = {} }) =>
        (type === 'Service' ? { matchLabels: selector } : selector ?? podSelector) ?? []);

      expect(selectors.length).toBeGreaterThan(20);
      expect(selectors.filter((selector) => selects(selector, labels))).toEqual([]);
    });

    test('reaches what the app reaches, and nothing reaches it', () => {
      const network = networkOf([...SHOP, ...policies, job]);
      const [own, task] = [named(kind, name), job].map((one) => network.pods.find(({ manifest }) => manifest === one)!);
      const reached = (from: Endpoint): string[] => network.pods.filter((to) => to !== task).flatMap((to) =>
        [5432, 8008, 8080].filter((port) => reaches(network, from, to, { port })).map((port) => `${to.id}:${port}`));

      expect(reached(task)).toEqual(reached(own));
      expect(reached(task)).not.toEqual([]);
      expect(network.pods.filter((from) => reaches(network, from, task, { port: 8080 }))).toEqual([]);
    });

    test('changes no status, also when it has failed', () => {
      const failed = { ...job, status: { conditions: [{ type: 'Failed', status: 'True' }] } };
      const status = (live: KubeObject[]) => statusOf({ now: 0, namespaces: ['shop'], live, unread: [], logs: {} });

      expect(status([...SHOP, failed, ...policies])).toEqual(status(SHOP));
    });
  });

describe('run', () => {
  test('copies any policies so that the task reaches exactly what the app reaches, or refuses', async () => {
    const requirement = fc.record({
      key: fc.constantFrom('a', 'b'), operator: fc.constantFrom('In', 'In', 'In', 'NotIn'), values: fc.constant(['1']),
    });
    const selector = fc.record({ matchExpressions: fc.array(requirement, { maxLength: 2 }) });
    const namespaceSelector = fc.constantFrom(undefined, {}, { matchLabels: NAMESPACE_LABELS });
    const peers = fc.array(fc.record({ podSelector: selector, namespaceSelector }), { maxLength: 2 });
    const ports = fc.constantFrom(undefined, [{ port: 1 }], [{ port: 2 }]);
    const spec = fc.record({
      podSelector: selector,
      policyTypes: fc.constantFrom(['Ingress'], ['Egress'], ['Ingress', 'Egress']),
      ingress: fc.array(fc.record({ from: peers, ports }), { maxLength: 2 }),
      egress: fc.array(fc.record({ to: peers, ports }), { maxLength: 2 }),
    });
    const policy = fc.record({ spec, metadata: fc.record({ namespace: fc.constantFrom('shop', 'other') }) })
      .map((fields) => ({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', ...fields }));
    const [app, task] = [{ a: '1', b: '1' }, { a: '1', b: 'run', [TASK_LABEL]: 'run-1' }];
    const labelSets: LabelSet[] = [{}, { a: '1' }, { b: '1' }, app];
    const servers: Endpoint[] = ['shop', 'other'].flatMap((namespace) =>
      labelSets.map((labels) => ({ id: JSON.stringify([namespace, labels]), namespace, labels })));

    await fc.assert(fc.property(fc.array(policy, { maxLength: 4 }), (live) => {
      let copies: KubeObject[] = [];
      try {
        copies = policiesOfTask({ app, task, namespace: 'shop', namespaceLabels: NAMESPACE_LABELS }, live);
      } catch (error) {
        expect([String(error), JSON.stringify(live)])
          .toEqual([expect.stringContaining('would allow the pod of run more'), expect.stringContaining('NotIn')]);
        return;
      }
      const reached = (policies: KubeObject[], from: Endpoint): boolean[] =>
        servers.flatMap((to) => [1, 2].map((port) => reaches(networkOf(policies), from, to, { port })));

      const ofTask = reached([...live, ...copies], { id: 'task', namespace: 'shop', labels: task });
      const ofApp = reached(live, { id: 'app', namespace: 'shop', labels: app });
      // a policy for all pods except the app's also denies the task
      const isDenied = live
        .some(({ spec: { podSelector } }) => selects(podSelector, task) && !selects(podSelector, app));

      expect(ofTask).toEqual(ofApp.map((isReached, i) => isReached && (!isDenied || ofTask[i])));
      expect(servers.map((from) => reached([...live, ...copies], from)))
        .toEqual(servers.map((from) => reached(live, from)));
    }), { seed: 1, numRuns: runs(3000) });
  });

  test('copies the egress rules of Cilium', () => {
    const rules = { egress: [{ toFQDNs: [{ matchName: 'a.example' }] }], egressDeny: [{ toEntities: ['host'] }] };
    const ingress = [{ fromEntities: ['all'] }];
    const spec = { endpointSelector: { matchLabels: { 'k8s:a': '1' } }, ingress, ...rules };
    const policy = { apiVersion: 'cilium.io/v2', kind: 'CiliumNetworkPolicy', metadata: { namespace: 'shop' }, spec };
    const task = { [TASK_LABEL]: 'run-1' };

    const [, copy] = policiesOfTask({ app: { a: '1' }, task, namespace: 'shop', namespaceLabels: {} }, [policy]);

    expect(copy.spec).toEqual({ endpointSelector: { matchLabels: task }, ...rules });
  });

  test('looks at the policies of another namespace only if the app has a server there', () => {
    const objects = objectsOf((chart) =>
      aWorker(chart).connectTo(aWebApp(new Chart(chart.node.root, 'other', { namespace: 'billing' }))));
    const { labels } = podTemplateOf(objects.find(({ kind }) => kind === 'Deployment')!).metadata;

    expect(namespacesOfServers(labels, 'shop', objects)).toEqual(['billing']);
  });

  test('escapes a selector of other labels, and keeps the remaining ones', () => {
    const spec = { selector: { 'app.kubernetes.io/instance': 'api', 'app.kubernetes.io/name': 'api' } };
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'own', namespace: 'shop' }, spec };

    const { labels } = taskOf('api', [...SHOP, service]).job.spec.template.metadata;

    expect(selects({ matchLabels: spec.selector }, labels)).toBe(false);
    expect(labels).toMatchObject({ 'team': 'a', 'app.kubernetes.io/instance': 'api' });
  });

  test('takes the version that serves while a newer one has no ready pod', () => {
    const api = named('Deployment', 'api');
    const sets = [1, 2, 3].map((revision): KubeObject => ({
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: {
        annotations: { 'deployment.kubernetes.io/revision': `${revision}` }, ownerReferences: [api.metadata],
      },
      spec: {
        template: { metadata: { labels: { 'pod-template-hash': 'a' } }, spec: { containers: [{ image: revision }] } },
      },
      status: { readyReplicas: revision === 3 ? undefined : 1 },
    }));

    const { metadata, spec } = taskOf('api', [...SHOP, ...sets]).job.spec.template;

    expect([spec.containers[0].image, metadata.labels['pod-template-hash']]).toEqual([2, undefined]);
  });

  test('sets the memory, and keeps Kubernetes from expanding an argument', () => {
    const { job } = taskOf('api', SHOP, { command: ['echo', '$(URL) $$'], input: 'none', memory: '3Gi' });

    expect(job.spec.template.spec.containers[0]).toMatchObject({
      command: ['echo', '$$(URL) $$$$'], resources: { requests: { memory: '3Gi' }, limits: { memory: '3Gi' } },
    });
  });

  test.each<[string, KubeObject[], string]>([
    ['apo', SHOP, 'use one of api, mailer, migrate, report'],
    ['orders', SHOP, 'use cdk8s-patterns shell orders'],
    ['queue', objectsOf((chart) => aStatefulApp(chart)), 'which belongs to one of its pods, so a second pod can\'t'],
    ['mailer', objectsOf((chart) => aWorker(chart, {
      singleton: true,
      volumes: { '/data': Volume.claim(new PersistentFolder(chart, 'files', { size: Size.gibibytes(1) })) },
    })), 'mailer mounts the volume files, which is ReadWriteOnce'],
  ])('refuses %s', (name, objects, message) => {
    expect(() => taskOf(name, objects)).toThrow(message);
  });

  test('joins the pods that share a folder on their node', () => {
    const objects = objectsOf((chart) => aWebApp(chart, {
      volumes: { '/data': Volume.claim(new PersistentFolder(chart, 'files', { size: Size.gibibytes(1) })) },
    }));
    const task = podTemplateOf(taskOf('api', objects).job);
    const app = podTemplateOf(objects.find(({ kind }) => kind === 'Deployment')!);

    expect([followsPodsOf(task, app), followsPodsOf(app, task)]).toEqual([true, true]);
  });

  test.each([
    ['run', 'needs NAME and a command'],
    ['run api --memory=512 -- a', '--memory must be a quantity of at least 8Mi, got \'512\''],
    ['run api --timeout=1 -- a', '--timeout must be a time'],
  ])('%s fails before it calls kubectl', async (line, message) => {
    expect(await invoke(...line.split(' '))).toMatchObject({ code: 2, stderr: expect.stringContaining(message) });
  });
});

(process.platform === 'linux' ? describe : describe.skip)('the launcher', () => {
  const launch = (command: string[], input: string, env = {}) => {
    const [shell, ...args] = [...afterAttach({ command, input: 'pipe' }).launcher!, ...command];
    return spawnSync(shell, args, { input, encoding: 'utf8', env: { PATH: process.env.PATH, ...env } });
  };

  test('passes on arguments, input, and variables of any name', () => {
    const texts = ['', 'a b', '*', '$(id) `id` $a', 'it\'s "so"\n\\ é'];
    const program = 'console.log(JSON.stringify([process.argv.slice(1), fs.readFileSync(0, "utf8"), process.env]))';
    const env = Object.fromEntries(texts.map((text, i) => [`spring.name-${i}`, text]));

    const { stdout } = launch([process.execPath, '-e', program, ...texts], '\n\nfirst', env);

    expect(JSON.parse(stdout)).toEqual([texts, '\nfirst', expect.objectContaining(env)]);
  });

  test('reports the end of the command, reads the rest of the input, and keeps the exit code', () => {
    expect(launch(['sh', '-c', 'exit 3'], `\n${'y\n'.repeat(1e6)}`))
      .toEqual(expect.objectContaining({ status: 3, stdout: '', stderr: END_LINE }));
  });

  test('keeps its outputs open until the input has ended, because their end resets the connection', async () => {
    const [shell, ...args] = afterAttach({ command: ['true'], input: 'pipe' }).launcher!;
    const child = spawn(shell, [...args, 'true']);
    child.stdin.write('\n');
    child.stdout.resume();
    await once(child.stderr, 'data');
    await setTimeout(200);

    expect([child.stdout.readableEnded, child.stderr.readableEnded]).toEqual([false, false]);
    child.stdin.end();
    expect(await once(child, 'close')).toEqual([0, null]);
  });

  test('passes a stop signal on, and waits for the command', () => {
    const command = 'trap "echo stopped; exit 5" TERM; sleep 0.5; kill $PPID; while sleep 0.1; do :; done';

    expect(launch(['sh', '-c', command], '\n')).toMatchObject({ status: 5, stdout: 'stopped\n' });
  });

  test('runs nothing if the connection ends first', () => {
    expect(launch(['echo', 'ran'], '')).toMatchObject({ status: 1, stdout: '' });
  });
});

test.each([
  ['a task', 'pipe', {}, 'false'],
  ['a console', 'terminal', {}, undefined],
  ['a task on Spot nodes', 'none', { 'cloud.google.com/gke-spot': 'true' }, undefined],
] as const)('only where it needs no new node, the autoscaler may not evict %s', (_, input, nodeSelector, value) => {
  const { job } = taskOf('mailer', objectsOf((chart) => void aWorker(chart, { scheduling: { nodeSelector } })),
    { ...PROCESS, input });

  expect(job.spec.template.metadata.annotations['cluster-autoscaler.kubernetes.io/safe-to-evict']).toBe(value);
});

test.each([
  [{ command: ['rake', '$(A)'], args: ['b'] }, ['sh', '$$1'], ['sh', '$$1', 'rake', '$(A)'], ['b']],
  [{ command: undefined, args: ['b'] }, undefined, undefined, ['b']],
])('without a command, the task of a job has its own (%#)', (props, launcher, command, args) => {
  const objects = objectsOf((chart) => void aScheduledJob(chart, { ...props, env: { A: 'a' } }));

  const [container] = taskOf('report', objects,
    { command: [], launcher: launcher && ['sh', '$1'], input: 'pipe' }).job.spec.template.spec.containers;

  expect([container.command, container.args]).toEqual([command, args]);
});
