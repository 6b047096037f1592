import { ApiObject, Size } from 'cdk8s';
import type { IConstruct } from 'constructs';
import {
  BootstrapJob, ClusterProfile, FileSource, Patch, PatternDefaults, ProgramProps, StaticSite, Volume,
} from '../../lib';
import { containersOf, podTemplateOf } from '../../lib/analysis/objects';
import {
  aChart, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker, objectsOf,
} from '../given';

const [DISK, MEMORY] = [Volume.scratch(Size.gibibytes(1)), Volume.memory(Size.mebibytes(8))];
const [BOTH, FALLBACK] = [{ TMP: '/dev/shm', TMPDIR: '/tmp' }, { TMP: '/dev/shm' }];

/** For each container, its variables for temporary files, and the line of the user in its /etc/passwd. */
function runtimeOf(workload: IConstruct): { variables: object; account?: string }[] {
  const { metadata, spec } = podTemplateOf(ApiObject.of(workload).toJson());
  return containersOf(spec).map(({ env = [], volumeMounts }) => {
    const mount = volumeMounts.find(({ mountPath }: any) => mountPath === '/etc/passwd');
    const item = spec.volumes.find(({ name }: any) => name === mount?.name)?.downwardAPI?.items
      .find(({ path }: any) => path === mount.subPath);
    return {
      variables: Object.fromEntries(env.filter(({ name }: any) => /^TE?MP/.test(name)).map(({ name, value }: any) => [name, value])),
      account: item && metadata.annotations[item.fieldRef.fieldPath.split('\'')[1]].split('\n')[1],
    };
  });
}

const account = (home: string, id = 10001) => `app:x:${id}:${id}::${home}:/bin/sh`;

describe('the containers of an app', () => {
  const helpers = { init: [{ name: 'prepare' }], sidecars: [{ name: 'proxy', image: 'proxy:1', volumes: { '/tmp': DISK } }] };

  test.each<[string, (props: Partial<ProgramProps>) => IConstruct]>([
    ['web app', (props) => aWebApp(aChart(), props)],
    ['worker', (props) => aWorker(aChart(), props)],
    ['stateful app', (props) => aStatefulApp(aChart(), props)],
    ['scheduled job', (props) => aScheduledJob(aChart(), props)],
    ['bootstrap job', (props) => new BootstrapJob(aChart(), 'seed', { image: 'a:1', ...props })],
    ['Job', (props) => aOneOffJob(aChart(), props)],
    ['Job with rerunOnUpgrade', (props) => aOneOffJob(aChart(), { ...props, rerunOnUpgrade: true })],
  ])('have a temporary directory for Ruby and a named user in a %s', (_, create) => {
    expect(runtimeOf(create(helpers))).toEqual(Array(3).fill({ variables: BOTH, account: account('/tmp') }));
  });

  test.each<[Partial<ProgramProps>, object]>([
    [{ volumes: { '/tmp': DISK } }, BOTH],
    [{ volumes: { '/tmp': MEMORY } }, {}],
    [{ volumes: { '/tmp': Volume.ephemeral(Size.gibibytes(1)) } }, {}],
    [{ env: { TMPDIR: '/work' }, volumes: { '/work': DISK } }, { ...FALLBACK, TMPDIR: '/work' }],
    [{ env: { TEMP: '/work' } }, { TEMP: '/work' }],
    [{ image: 'ruby:3.4' }, FALLBACK],
    [{ command: ['bin/rails', 'server'] }, FALLBACK],
    [{ args: ['sh', '-c', 'exec bundle exec puma'] }, FALLBACK],
    [{ command: ['npm', 'run', 'bundle'] }, BOTH],
  ])('with %j have the variables %j', (props, variables) => {
    expect(runtimeOf(aWorker(aChart(), props))[0].variables).toEqual(variables);
  });

  test.each<[Partial<ProgramProps>, string | undefined]>([
    [{ env: { HOME: '/data' } }, account('/data')],
    [{ env: { HOME: '/a:b' } }, account('/tmp')],
    [{ volumes: { '/home/git/.ssh': DISK } }, account('/home/git')],
    [{ volumes: { '/.npm': DISK } }, account('/')],
    [{ security: { user: 1000 } }, undefined],
    [{ security: { user: 1000, passwdFile: true } }, account('/tmp', 1000)],
    [{ security: { passwdFile: false } }, undefined],
    [{ files: { '/etc/passwd': FileSource.text('a') } }, undefined],
  ])('with %j have the account %s', (props, line) => {
    expect(runtimeOf(aWorker(aChart(), props))[0].account).toBe(line);
  });

  test('each have their own home directory and user in /etc/passwd', () => {
    const sidecars = [{ name: 'a', image: 'a:1', env: { HOME: '/a' } }, { name: 'b', image: 'b:1', user: 101 }];

    expect(runtimeOf(aWorker(aChart(), { sidecars })).map((one) => one.account)).toEqual([account('/a'), undefined, account('/tmp')]);
  });

  test('keep the accounts of their image if a patch makes them root', () => {
    const worker = aWorker(aChart());
    const securityContext = { runAsUser: 0, runAsNonRoot: false };
    Patch.of(worker).merge({ spec: { template: { spec: { containers: [{ name: 'mailer', securityContext }] } } } });

    expect(objectsOf(worker).length).toBeGreaterThan(0);
    expect(runtimeOf(worker)[0].account).toBeUndefined();
  });

  test.each([[undefined, []], [true, ['etc-passwd']]])('with assigned IDs and passwdFile %s have the init containers %j', (passwdFile, names) => {
    const chart = aChart();
    PatternDefaults.of(chart).set({ cluster: ClusterProfile.openShift() });
    const worker = aWorker(chart, { security: { passwdFile } });

    expect(worker.deployment.toJson().spec.template.spec.initContainers?.map(({ name }: any) => name) ?? []).toEqual(names);
    expect(runtimeOf(worker).pop()).toEqual({ variables: BOTH });
  });
});

test('a site needs none of these defaults', () => {
  expect(runtimeOf(new StaticSite(aChart(), 'site', { image: 'a:1' }))).toEqual([{ variables: {} }]);
});
