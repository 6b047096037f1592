// @engines postgresql-18
// @needs test/e2e/real/runtimes.image test/e2e/status/servers.image web main readme postgresql-17
// @set-up real/set-up.ts
import { Chart, Size } from 'cdk8s';
import { FileSource, Health, PatternDefaults, Port, RandomSecret, Stage, StatefulApp, Volume } from '../../../lib';
import { PYTHON } from '../../../lib/workload';
import { NAMESPACE, apply, exec, find, isReady, kubectl, resetNamespaces, waitFor } from '../helpers/cluster';
import { newApp } from '../helpers/new-app';
import { scenario } from '../helpers/scenario';

/** Like the entry points of official images: it writes files as root, and serves as another user, without a chown. */
const ENTRY_POINT = `
import http.server, os, pathlib
pathlib.Path('/etc/app.conf').write_text('written')
is_new = not os.path.exists('/data/key')
os.setgroups([])
os.setgid(33)
os.setuid(33)
if is_new: pathlib.Path('/data/key').write_text(pathlib.Path('/etc/keys/key').read_text())
http.server.HTTPServer(('', 80), http.server.BaseHTTPRequestHandler).serve_forever()`;

describe('an image that runs as it was built', () => {
  afterAll(resetNamespaces);

  scenario('starts as root and changes its user within the baseline standard, beside a restricted container', async () => {
    const app = newApp();
    PatternDefaults.of(app).set({ stage: Stage.DEVELOPMENT });
    const chart = new Chart(app, 'shop', { namespace: NAMESPACE });
    new StatefulApp(chart, 'site', {
      image: PYTHON.image,
      command: ['python3', '-c', ENTRY_POINT],
      security: { asBuilt: 'its entry point starts as root' },
      members: 1,
      ports: [Port.http('http', 80)],
      health: Health.tcp(),
      volumes: { '/data': Volume.perPod(Size.gibibytes(1)) },
      files: { '/etc/keys': FileSource.secretFolder(new RandomSecret(chart, 'keys', { keys: ['key'] }).secret) },
      sidecars: [{ name: 'other', image: 'docker.io/curlimages/curl:8.10.1', command: ['sleep', 'infinity'] }],
    });
    await kubectl(['label', '--overwrite', `namespace/${NAMESPACE}`, 'pod-security.kubernetes.io/enforce=baseline']);
    await apply(app.synthYaml());
    await waitFor('the pod', 240, () => find('pod/site-0').then((pod) => pod && isReady(pod)));

    expect(await exec('site-0', ['sh', '-c', 'echo $HOME; stat -c %a /tmp; stat -c %u /data/key'], { container: 'site' })).toBe('/root\n1777\n33\n');
    expect(await exec('site-0', ['id', '-u'], { container: 'other' })).toBe('10001\n');

    // a folder with data keeps its mode
    await exec('site-0', ['chmod', '2770', '/data'], { container: 'site' });
    await kubectl(['delete', 'pod/site-0', '--grace-period=1']);
    await waitFor('the new pod', 120, () => find('pod/site-0').then((pod) => pod && isReady(pod)));

    expect(await exec('site-0', ['stat', '-c', '%a', '/data'], { container: 'site' })).toBe('2770\n');
  });
});
