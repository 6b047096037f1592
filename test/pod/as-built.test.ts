import { execFileSync } from 'child_process';
import { mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'fs';
import { tmpdir } from 'os';
import { join } from 'path';
import { Size } from 'cdk8s';
import { AppSecret, ClusterProfile, FileSource, PatternDefaults, Rollout, StatelessWebAppProps, Volume } from '../../lib';
import { aChart, aLenientChart, aDatabase, aMigration, aWebApp, objectOf, objectsOf, warningsOf } from '../given';

const asBuilt = 'its entry point starts as root';
const BASELINE = { privileged: false, readOnlyRootFilesystem: false, runAsNonRoot: false, seccompProfile: { type: 'RuntimeDefault' } };
const RESTRICTED = { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, capabilities: { drop: ['ALL'] } };

function podOf(props: Partial<StatelessWebAppProps>, chart = aChart()): any {
  return objectOf(aWebApp(chart, props), 'Deployment', 'api').spec.template.spec;
}

describe('an image that runs as it was built', () => {
  test('keeps its user, capabilities, variables and folders, whatever user the scope has', () => {
    const chart = aChart();
    PatternDefaults.of(chart).set({ security: { user: 20000 } });
    const { securityContext, containers: [container] } = podOf({ security: { asBuilt } }, chart);

    expect(securityContext).toEqual({
      fsGroup: 20000,
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
      sysctls: [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }],
    });
    expect(container.securityContext).toEqual(BASELINE);
    expect([container.env, container.volumeMounts]).toEqual([undefined, undefined]);
  });

  test('takes a user, and has no fsGroup as root', () => {
    expect(podOf({ security: { asBuilt, user: 33 } }).containers[0].securityContext).toEqual({ ...BASELINE, runAsUser: 33 });
    const root = podOf({ security: { asBuilt, user: 0 }, sidecars: [{ name: 'proxy', image: 'ghcr.io/acme/proxy:1' }] });

    expect([root.containers[0].securityContext.runAsUser, root.securityContext.fsGroup]).toEqual([0, undefined]);
    expect(root.initContainers[0].securityContext).toMatchObject(RESTRICTED);
  });

  test('runs so in each container, while other images stay restricted', () => {
    const { initContainers } = podOf({ security: { asBuilt }, init: [{ name: 'same' }, { name: 'other', image: 'ghcr.io/acme/other:1' }] });

    expect(initContainers).toMatchObject([{ securityContext: BASELINE }, { securityContext: RESTRICTED }]);
  });

  test('can be a sidecar of a restricted app', () => {
    const pod = podOf({ sidecars: [{ name: 'proxy', image: 'nginx:1.27', asBuilt }] });

    expect(pod.initContainers[0].securityContext).toEqual(BASELINE);
    expect(pod.containers[0].securityContext).toMatchObject(RESTRICTED);
    expect(pod.containers[0].volumeMounts).toMatchObject([{ mountPath: '/tmp' }, { mountPath: '/etc/passwd' }]);
  });

  test('leaves the library\'s container of a migration restricted', () => {
    const chart = aChart();
    aMigration(chart, { security: { asBuilt }, command: ['sh', '-c', 'npm ci && rake db:migrate'], before: [aWebApp(chart)] })
      .connectTo(aWebApp(chart, {}, 'search'));
    const { spec } = objectsOf(chart).find(({ kind }) => kind === 'Job').spec.template;

    expect(spec).toMatchObject({
      initContainers: [{ securityContext: RESTRICTED }, { securityContext: BASELINE }], containers: [{ securityContext: RESTRICTED }],
    });
  });

  test('reads its bindings and secret files after a change of its user', () => {
    const chart = aChart();
    const files = { '/etc/key': FileSource.secret(AppSecret.existing('keys', ['key']), 'key') };
    aWebApp(chart, { security: { asBuilt }, files }).connectTo(aDatabase(chart));
    const { volumes } = objectOf(chart, 'Deployment', 'api').spec.template.spec;

    expect(volumes.flatMap(({ secret, projected }: any) => (secret ?? projected)?.defaultMode ?? [])).toEqual([0o444, 0o444]);
  });

  test('has higher limits unless they are set', () => {
    expect(podOf({ security: { asBuilt }, volumes: { '/cache': Volume.scratch(Size.gibibytes(1)) } }).containers[0].resources).toMatchObject({
      requests: { 'memory': '256Mi', 'ephemeral-storage': '1280Mi' },
      limits: { 'memory': '1Gi', 'ephemeral-storage': '3Gi' },
    });
    expect(podOf({ security: { asBuilt }, resources: { memory: Size.mebibytes(128) } }).containers[0].resources.limits.memory).toBe('128Mi');
  });

  test('gets a warning where the platform assigns users', () => {
    const chart = aLenientChart();
    PatternDefaults.of(chart).set({ cluster: ClusterProfile.openShift() });

    expect(warningsOf(() => podOf({ security: { asBuilt } }, chart))).toEqual([expect.stringContaining('replaces the user of its image')]);
  });

  test('needs a reason, and is no default of a scope', () => {
    expect(() => podOf({ security: { asBuilt: ' ' } })).toThrow('security.asBuilt must be a reason');
    expect(() => PatternDefaults.of(aChart()).set({ security: { asBuilt } })).toThrow('security.asBuilt is only for apps and jobs');
  });
});

describe('the claim of an image that may change its user', () => {
  const volumes = { '/data': Volume.existingClaim('data') };
  const withClaim = { volumes, replicas: 1, rollout: Rollout.recreate() };

  test('is prepared first, by the tools image of the scope', () => {
    const chart = aChart();
    PatternDefaults.of(chart).set({ toolsImage: 'python:3.13', registryMirrors: { 'docker.io': 'mirror.example.com' } });

    expect(podOf({ ...withClaim, security: { asBuilt }, init: [{ name: 'own' }] }, chart).initContainers).toMatchObject([
      { image: 'mirror.example.com/library/python:3.13', volumeMounts: [{ mountPath: '/claims/0' }] }, { name: 'own' },
    ]);
  });

  test.each([{}, { asBuilt, user: 0 }, { asBuilt, user: 33 }, { asBuilt, fsGroup: 33 }])('is left alone with %j', (security) => {
    expect(podOf({ ...withClaim, security }).initContainers).toBeUndefined();
  });

  test('is opened while it has no files, also with the folders of other mounts', () => {
    const root = mkdtempSync(join(tmpdir(), 'claims-'));
    ['new/lost+found', 'split/a/b', 'used/a'].forEach((one) => mkdirSync(join(root, one), { recursive: true, mode: 0o700 }));
    writeFileSync(join(root, 'used/a/file'), '');
    const claims = ['new', 'split', 'used'].map((one) => join(root, one));
    const [python, ...program] = podOf({ ...withClaim, security: { asBuilt } }).initContainers[0].command.slice(0, -1);

    execFileSync(python, [...program, join(root, 'missing'), ...claims]);

    const modes = claims.map((claim) => statSync(claim).mode.toString(8).slice(-3));
    rmSync(root, { recursive: true });
    expect(modes).toEqual(['777', '777', '700']);
  });

  test('is left alone by a migration, which would run again', () => {
    const chart = aChart();
    const migration = aMigration(chart, { volumes, security: { asBuilt }, before: [aWebApp(chart)] });

    expect(JSON.stringify(objectsOf(migration))).not.toContain('prepare-claims');
  });
});

describe('a restricted app', () => {
  test.each([['ruby:3.4', '/tmp'], ['lscr.io/linuxserver/wiki:1', '/run']])('is warned that %s rejects a scratch volume at %s', (image, path) => {
    const warningsWith = (volume: Volume) => warningsOf(() => podOf({ image, volumes: { [path]: volume } }));

    expect(warningsWith(Volume.scratch(Size.mebibytes(100)))).toEqual([expect.stringContaining('use Volume.memory()')]);
    expect(warningsWith(Volume.memory(Size.mebibytes(100)))).toEqual([]);
  });

  test('can have the root group', () => {
    expect(podOf({ security: { user: 1001, group: 0, supplementalGroups: [0] } }).securityContext)
      .toMatchObject({ runAsNonRoot: true, runAsUser: 1001, runAsGroup: 0, fsGroup: 0, supplementalGroups: [0] });
  });
});
