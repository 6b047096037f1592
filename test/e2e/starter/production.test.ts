// @engines postgresql-18
// @needs build kubelet s3 traefik-definitions monitoring-definitions recipe:django readme valkey-9.1
// @set-up recipes/set-up.ts
import { NAMESPACE, discardNamespaces, list, resetNamespaces, sleep, waitFor } from '../helpers/cluster';
import { documentedCommands } from '../helpers/documented-commands';
import { CAN_LOSE_NODE } from '../helpers/lost-node';
import { deleteObjects, newPrefix } from '../helpers/object-store';
import { print, scenario, scenarioIf } from '../helpers/scenario';
import { Browser } from '../recipes/browser';
import { GROUPS, addGroup, signIn } from '../recipes/django-admin';
import { outageWithout, outcomesDuring } from '../recipes/lost-nodes';
import { HOST, Project } from './project';
import { furnishNamespace } from './running-project';

const SERVES_AGAIN_SECONDS = 40;

const [project, browser, prefix] = [new Project(), new Browser('web', HOST), newPrefix()];
const podsOf = (name: string, selector: string) => list('pods', `app.kubernetes.io/instance=${name},${selector}`);
const primaryOf = async (name: string) => (await podsOf(name, 'role=primary'))[0];
const sql = (name: string, query: string) => inShell(name, `-Atc "${query}"`);
const inShell = async (name: string, args: string) => (await project.type(
  `npx --no-install cdk8s-patterns shell ${name} -n ${NAMESPACE} -- ${args} 2> /dev/null`)).trim();

async function newNamespace(): Promise<void> {
  await resetNamespaces();
  await furnishNamespace();
}

async function archive(name: string): Promise<void> {
  const file = await sql(name, 'select pg_walfile_name(pg_switch_wal() - 1)');
  await waitFor(`${file} in the store`, 180, async () =>
    await sql(name, 'select last_archived_wal from pg_stat_archiver') >= file);
}

afterAll(async () => {
  if (process.env.E2E_KEEP) return;
  await discardNamespaces();
  await project.type('kubectl delete --ignore-not-found -f dist/production');
  await deleteObjects(prefix);
  project.remove();
});

describe('the production stage of a new project, with the image of Django', () => {
  scenario('passes its test without a warning, and starts', async () => {
    await project.create(prefix);
    expect(await project.type('npm test -- --ci=false')).not.toMatch(/warning/i);
    await newNamespace();

    await project.command('deploy');

    await signIn(browser, 'web');
    await addGroup(browser, 'first-group');
  });

  scenario('has a preview beside it, which leaves no volume', async () => {
    const namespace = `${NAMESPACE}-pr-7`;
    const commands = documentedCommands('how-to/pipelines.md', 'Another CI')[1]
      .replace(/shop-pr-7/g, namespace).replace(/\bSECRET_KEY/g, 'DJANGO_SECRET_KEY');
    await project.type('bin/preview target --context "$(kubectl config current-context)"');

    expect(await project.type(commands)).toContain('Deployed.');
    await project.type('npm run synth');

    await waitFor('its volumes to be deleted', 60, async () =>
      (await list('persistentvolumes')).every(({ spec }) => spec.claimRef?.namespace !== namespace));
  });

  scenario('fails no request during a release with a migration', async () => {
    const migrated = () => sql('database', `select count(*) from django_migrations where name like '0012%'`);
    expect(await migrated()).toBe('0');
    project.editRelease();
    await project.type('npm test -- -u');

    const outcomes = await outcomesDuring(browser.request('GET', GROUPS),
      async () => print(0, await project.command('deploy', '2>&1')));

    const failed = outcomes.filter((outcome) => outcome !== '200');
    print(0, `${failed.length} of ${outcomes.length} requests failed during the release`);
    expect([failed, await migrated()]).toEqual([[], '1']);
  });

  scenario('has its rows and its keys again after the namespace was deleted', async () => {
    await addGroup(browser, 'second-group');
    await inShell('valkey', 'set job waiting');
    await project.type(`npx --no-install cdk8s-patterns backups --now --instance valkey -n ${NAMESPACE}`);
    await archive('database');
    await newNamespace();
    const started = Date.now();

    await project.command('deploy');

    print(0, `the deploy into an empty namespace took ${((Date.now() - started) / 1000).toFixed(0)} s`);
    expect(await browser.get(GROUPS)).toMatch(/first-group[^]*second-group/);
    expect(await inShell('valkey', 'get job')).toBe('waiting');
  });

  scenarioIf(...CAN_LOSE_NODE, 'serves again from its other pods when the node of the primary is lost', async () => {
    const lost = await primaryOf('database');
    // the Service sends a share of the requests to the app's own lost pod until the node is NotReady
    const { status } = (await podsOf('web', 'pod-template-hash'))
      .find(({ metadata, spec }) => spec.nodeName !== lost.spec.nodeName && !metadata.deletionTimestamp)!;
    const request = JSON.stringify({ ...JSON.parse(browser.request('GET', GROUPS)), service: `${status.podIP}:8000` });

    const { seconds, summary } = await outageWithout(lost.spec.nodeName, [lost], request);

    print(0, `without the primary's node, a remaining pod ${summary}`);
    await project.command('status', '--wait');
    expect(seconds).toBeLessThanOrEqual(SERVES_AGAIN_SECONDS);
  });

  scenario('is restored to a time with three members, and serves meanwhile', async () => {
    await addGroup(browser, 'third-group');
    await sleep(2);
    const time = new Date().toISOString().replace(/\.\d+/, '');
    await sleep(2);
    await sql('database', 'delete from auth_group');
    await archive('database');
    project.edit('main.ts',
      ['ReplicatedDatabase,', 'RecoveryTarget, $&'],
      ['{ ...data, engine, databases });', `$&
        const restored = data.backup && new ReplicatedDatabase(chart, 'restored', {
          ...data, engine, databases,
          restoreFrom: database.restoreSource(RecoveryTarget.time('${time}')),
        });
        clients.forEach((client) => client.connectTo(database, { networkOnly: true }));`],
      ['connectTo(database, { env', `connectTo(restored ?? database, { name: 'database', env`],
    );
    await project.type('npm run synth');

    const outcomes = await outcomesDuring(browser.request('GET', GROUPS), () => project.command('deploy'));

    const failed = outcomes.filter((outcome) => outcome !== '200');
    print(0, `${failed.length} of ${outcomes.length} requests failed during the restore`);
    expect(await browser.get(GROUPS)).toMatch(/first-group[^]*second-group[^]*third-group/);
    expect(await sql('restored', `select count(*) from pg_stat_replication where state = 'streaming'`)).toBe('2');
    expect(failed).toEqual([]);
  });
});
