import { join } from 'path';
import * as cdk8s from 'cdk8s';
import * as fc from 'fast-check';
import * as library from '../../lib';
import { InputError } from '../../lib/cli';
import { constructCode } from '../../lib/cli/commands/from-image/construct-code';
import { parseImageConfig } from '../../lib/cli/commands/from-image/image-config';
import { aChart } from '../given';
import { folderWith, invoke } from './invoke';

const IMAGE = 'ghcr.io/acme/blog:6.1';
const BLOG = { ExposedPorts: { '2368/tcp': {} }, Volumes: { '/var/lib/blog/content': {} }, Cmd: ['node'], Env: ['KEY=hunter2'] };
const ofRegistry = (config: object) => ({ architecture: 'amd64', os: 'linux', config: { Cmd: ['run'], ...config }, rootfs: {} });
const fromImage = (content: string | object, ...args: string[]) => invoke('from-image', join(folderWith({ image: content }), 'image'), ...args);
const codeOf = (config: object) => constructCode(parseImageConfig(JSON.stringify(ofRegistry(config)), 'f'), { image: IMAGE, name: 'blog' });

/** Runs the printed code in a strict chart, with only the names that it imports. */
function synthesised(code: string) {
  const chart = aChart();
  library.PatternDefaults.of(chart).set({ strict: true });
  const modules = { 'cdk8s': cdk8s, 'cdk8s-patterns': library };
  new Function('chart', 'modules', code.replace(/^import (.*) from (.*);$/gm, 'const $1 = modules[$2];'))(chart, modules);
  const pod = chart.toJson().find(({ kind }) => /Deployment|StatefulSet/.test(kind)).spec.template.spec;
  const isClaim = ({ name }: any) => pod.volumes?.find((volume: any) => volume.name === name)?.persistentVolumeClaim;
  return { pod, main: pod.containers[0], claims: (pod.containers[0].volumeMounts ?? []).filter(isClaim).map(({ mountPath }: any) => mountPath) };
}

describe('the construct of an image', () => {
  test('is the same from Docker, from a registry and through PowerShell', async () => {
    const ofDocker = [{ RepoTags: ['blog:latest', IMAGE], Os: 'linux', Config: BLOG }];
    const { stdout } = await fromImage(ofDocker);

    expect(await fromImage(ofRegistry(BLOG), '--image', IMAGE)).toEqual({ code: 0, stdout, stderr: '' });
    expect((await fromImage(Buffer.from(`\ufeff${JSON.stringify(ofDocker)}\r\n`, 'utf16le'))).stdout).toBe(stdout);
    expect(stdout).not.toContain('hunter2');
    expect(synthesised(stdout)).toMatchObject({ main: { image: IMAGE, ports: [{ containerPort: 2368 }] }, claims: ['/var/lib/blog/content'] });
  });

  test.each([['', undefined], ['root', undefined], ['0:0', undefined], ['node', undefined], ['472', 472], ['1000:1000', 1000]])(
    'runs the user %j as %s', (User, id) => expect(synthesised(codeOf({ ...BLOG, User })).pod.securityContext.runAsUser).toBe(id));

  test.each([
    [['22', '3000'], [], 3000], [['80', '443', '443/udp', '2019'], [], 80], [['8443', '9411'], [], 9411], [['80', '4000'], ['PORT=4000'], 4000],
    [[], ['PORT=3000'], 3000], [['53/udp'], [], undefined], [['80'], ['PORT=4000'], 4000], [['4369', '5672'], [], 5672],
  ])('chooses from the ports %j with %j the port %s', (ports, Env, port) => {
    const ExposedPorts = Object.fromEntries(ports.map((one) => [one, {}]));

    expect(synthesised(codeOf({ ExposedPorts, Env })).main.ports?.[0].containerPort).toBe(port);
  });

  test.each([
    [['CMD-SHELL', 'curl -fSs http://localhost:2368/health || exit 1'], { httpGet: { path: '/health' } }],
    [['CMD', 'wget', 'http://127.0.0.1:${WEB:-2368}/up'], { httpGet: { path: '/up' } }],
    [['CMD', '/healthcheck.sh'], { exec: { command: ['/healthcheck.sh'] } }],
    [['CMD-SHELL', 'check \'a\' "b"'], { exec: { command: ['/bin/sh', '-c', 'check \'a\' "b"'] } }],
    [['NONE'], { httpGet: { path: '/' } }],
  ])('has the probe of the health check %j', (Test, probe) => {
    expect(synthesised(codeOf({ ...BLOG, Healthcheck: { Test } })).main.readinessProbe).toMatchObject(probe);
  });

  test.each([
    [{ Healthcheck: { Test: ['CMD', 'check'] } }, /Worker.*Health.exec/s],
    [{ ExposedPorts: { 80: {} }, Healthcheck: { Test: ['CMD', 'curl', 'http://localhost:8081/up'] } }, /port: 8081/],
    [{ ExposedPorts: { 5432: {} }, Volumes: { '/a': {}, '/b': {} } }, /ReplicatedDatabase.*StatefulApp.*Port.tcp.*subPath/s],
    [{ ExposedPorts: { 9000: {} }, Cmd: ['php-fpm'] }, /port: 9000, appProtocol: AppProtocol.TCP.*Health.tcp/s],
    [{ Cmd: ['/bin/sh', '-c', 'migrate && serve'] }, /SIGTERM/],
    [{ Cmd: ['/bin/sh', '-c', 'migrate && exec serve'] }, /^(?!.*SIGTERM)/s],
    [{ User: '1000', Volumes: { '/run': {} } }, /'\/run': Volume.memory/],
  ])('fits the image %j', (config, code) => {
    expect(codeOf(config)).toMatch(code);
    expect(synthesised(codeOf(config)).main.image).toBe(IMAGE);
  });

  test('has a claim for each volume with data, whatever the volumes and the user are called', async () => {
    const path = fc.array(fc.constantFrom('data', 'data-2', 'data2', '.n8n', 'My Files', '1'), { minLength: 1, maxLength: 2 }).map((parts) => `/${parts.join('/')}`);
    await fc.assert(fc.property(fc.uniqueArray(path, { maxLength: 5 }), fc.string(), (paths, User) => {
      const Volumes = Object.fromEntries([...paths, '/tmp'].map((one) => [`${one}/`, {}]));

      expect(synthesised(codeOf({ ...BLOG, User, Volumes })).claims.sort()).toEqual([...paths].sort());
    }), { seed: 1, numRuns: 40 });
  });
});

describe('other input', () => {
  test.each([
    ['', 'is empty'], ['FROM node', 'is not JSON'], ['[]', 'has no image'], [[ofRegistry({}), ofRegistry({})], 'has 2 items'],
    [[{ State: {}, Config: {} }], 'describes a container'], [{ schemaVersion: 2, config: {} }, 'is the manifest'],
    [{ Digest: 'sha256:0', Layers: [] }, 'without --config'], [{ name: 'shop', config: {} }, 'is not the configuration'], ['null', 'is not the configuration'],
    [{ ...ofRegistry({}), os: 'windows' }, 'not an image for Linux'], [ofRegistry({ ExposedPorts: { http: {} } }), 'invalid ExposedPorts'],
  ])('%j is an error: %s', async (content, message) => {
    expect(await fromImage(content)).toEqual({ code: 2, stdout: '', stderr: expect.stringMatching(`^error: .*${message}.*: give the output of`) });
  });

  test('in any field gives valid code or an error of the input', async () => {
    const field = fc.constantFrom('User', 'Env', 'Cmd', 'Entrypoint', 'Volumes', 'ExposedPorts', 'Healthcheck');
    await fc.assert(fc.property(field, fc.jsonValue({ stringUnit: 'binary' }), (name, value) => {
      try {
        new Function(codeOf({ [name]: value }).replace(/^import .*/gm, ''));
      } catch (error) {
        expect(error).toBeInstanceOf(InputError);
      }
    }), { seed: 1, numRuns: 500 });
  });
});
