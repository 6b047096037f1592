// @engines postgresql-18
// @needs external-secrets readme postgresql-17
// @set-up teams/set-up.ts
import { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { development, preview, production } from '../../../apps/stages/news';
import { Platform, teamApp } from '../../../apps/stages/platform';
import { reports } from '../../../apps/stages/sales';
import { Expose, Exposure, ReplicatedDatabase } from '../../../lib';
import { NAMESPACE, OUTSIDE, apply, exec, find, get, kubectl, list, tryKubectl, waitFor } from '../helpers/cluster';
import { documentedCommands, runDocumented } from '../helpers/documented-commands';
import { scenarioIf } from '../helpers/scenario';
import { OPERATOR, apiServerBlocks, setPassword, sql, startManagedServer, startOperator } from './outside-services';

const [DEVELOPMENT, PRODUCTION, PREVIEW] = ['news-development', 'news-production', 'news-pr-7'];
const NAMESPACES = [DEVELOPMENT, PRODUCTION, PREVIEW, 'sales'];
const PASSWORDS = ['p#a?s/s@%41', 'ä \'"$(HOME)+:&={x}\\'];
const SECRET = 'secret/feeds-user-reports';
const IS_READY = ['sh', '-c', `pg_isready -t 5 -h feeds-primary.${DEVELOPMENT}.svc || true`];

const folder = mkdtempSync(join(tmpdir(), 'teams-'));
const steps = (heading: string): string[] => documentedCommands('how-to/teams.md', heading);
/** The files name their namespaces, so the commands get none. */
const NPX = 'npx() { cli "${@:3}"; }';
const follow = (...blocks: string[]): Promise<string> => runDocumented([`cd ${folder}`, NPX, ...blocks]);
const inReports = (command: string[]): Promise<string> =>
  exec('deployment/reports', command, { namespace: 'sales', container: 'reports' });
const step = (name: string, body: () => Promise<void>): void =>
  scenarioIf(OPERATOR !== undefined, 'E2E_EXTERNAL_SECRETS is not set', name, body);

async function mayRead(from: string, object: string): Promise<string> {
  const as = `--as=system:serviceaccount:${from}:reports`;
  return (await tryKubectl(['auth', 'can-i', 'get', object, '-n', DEVELOPMENT, as])).stdout.trim();
}

describe('two teams, by the steps of the manual,', () => {
  let platform: Platform;
  let operator: ChildProcess | undefined;

  function synth(isShared: boolean): void {
    const [news, sales] = ['news', 'sales'].map((team) => teamApp(team, platform, join(folder, 'dist')));
    development(news, isShared);
    production(news, platform);
    preview(news, '7');
    reports(sales);
    [news, sales].forEach((app) => app.synth());
  }

  beforeAll(async () => {
    if (await find('crd/externalsecrets.external-secrets.io')) throw new Error('this test installs External Secrets');
    for (const name of NAMESPACES) {
      await kubectl(['create', 'namespace', name]);
      await kubectl(['label', 'namespace', name, 'pod-security.kubernetes.io/enforce=restricted']);
    }
    operator = await startOperator();
    const host = await startManagedServer();
    platform = { apiServer: await apiServerBlocks(), database: { host, cidrs: [`${host}/32`] } };
    await setPassword(PASSWORDS[0]);
    synth(true);
  });

  afterAll(async () => {
    rmSync(folder, { recursive: true });
    if (operator === undefined) return;
    await tryKubectl(['delete', '-f', join(OPERATOR!, 'definitions')]);
    operator.kill();
    await kubectl(['delete', 'namespace', ...NAMESPACES, '--ignore-not-found', '--wait=false']);
  });

  step('run Miniflux with our PostgreSQL, and with a managed one whose password needs encoding', async () => {
    await follow(...steps('The same app with any database'));

    expect(await sql('\\c feeds\nselect count(*) from schema_version')).toMatch(/\n1\n$/);
    expect((await get('deployment/web', '-n', PRODUCTION)).status.availableReplicas).toBe(3);
  });

  step('give a rotated password to each new pod at its first start', async () => {
    const [refresh, restart] = steps('Rotate the managed password');
    await setPassword(PASSWORDS[1]);
    await follow(refresh);
    await waitFor('the new password', 60, async () =>
      (await get('secret/feeds', '-n', PRODUCTION)).data!.password === Buffer.from(PASSWORDS[1]).toString('base64'));

    await follow(restart);

    // Miniflux exits if it can't log in
    const pods = await list('pods', 'app.kubernetes.io/instance=web', '-n', PRODUCTION);
    expect(pods.filter(({ metadata }) => !metadata.deletionTimestamp)
      .map(({ status }) => status.containerStatuses[0].restartCount)).toEqual([0, 0, 0]);
  });

  step('share a database and a web app, and no other credentials', async () => {
    expect(await follow(...steps('Share a database with another team'))).toContain('reports|0');

    expect(await inReports(['sh', '-c', 'curl -s "$NEWS_URL/healthcheck" && cat /bindings/feeds/username']))
      .toBe('OKreports');
    const objects = [SECRET, 'secret/feeds-db-feeds', 'secret/feeds-system'];
    expect(await Promise.all(objects.map((object) => mayRead('sales', object)))).toEqual(['yes', 'no', 'no']);
  });

  step('refuse the same workload in a third namespace, by RBAC and by the network', async () => {
    const third = teamApp('third', platform);
    reports(third, NAMESPACE);
    await apply(third.synthYaml());
    // this pod has no policy of its own
    await kubectl(['label', 'pod/managed', '-n', OUTSIDE, 'app.kubernetes.io/instance=reports']);

    await waitFor('the owner\'s line in the log', 120, async () =>
      (await kubectl(['logs', 'deployment/reports', '-c', 'bind-feeds'])).includes(`('reports', '${NAMESPACE}')`));
    expect(await mayRead(NAMESPACE, SECRET)).toBe('no');
    expect(await exec('managed', IS_READY, { namespace: OUTSIDE })).toContain('no response');
    expect(await inReports(IS_READY)).toContain('accepting connections');
    await kubectl(['delete', 'deployment/reports']);
  });

  step('add and remove a preview, which changes no other stage', async () => {
    const others = (): Promise<string[]> => Promise.all([DEVELOPMENT, PRODUCTION].map((namespace) =>
      kubectl(['get', 'pods,secrets,configmaps,pvc,sc', '-n', namespace, '-o', 'jsonpath={.items[*].metadata.uid}'])));
    const before = await others();

    await follow(...steps('A preview for each pull request'));

    expect(await find(`namespace/${PREVIEW}`)).toBeUndefined();
    expect(await others()).toEqual(before);
  });

  step('end the access with the owner\'s line', async () => {
    synth(false);

    await follow(...steps('End the access'));

    expect(await mayRead('sales', SECRET)).toBe('no');
    await waitFor('the closed port', 30, async () => (await inReports(IS_READY)).includes('no response'));
  });

  step('open the database to the addresses of a private network', async () => {
    const news = teamApp('news', platform);
    development(news, false);
    const [chart] = news.charts;
    const expose = Expose.loadBalancer({ sourceRanges: platform.database.cidrs });
    new Exposure(chart, 'vpn', { target: chart.node.findChild('feeds') as ReplicatedDatabase, expose });

    await apply(news.synthYaml(), '-n', DEVELOPMENT);

    // the cluster may have no load balancers, so the pod with that address uses the Service directly
    const command = IS_READY.map((word) => word.replace('feeds-primary', 'feeds-primary-lb'));
    await waitFor('the open port', 30, async () =>
      (await exec('managed', command, { namespace: OUTSIDE })).includes('accepting connections'));
    expect(await inReports(command)).toContain('no response');
  });
});
