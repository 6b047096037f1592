// @engines main
// @needs(postgresql-18) readme postgresql-17
// @set-up real/set-up.ts
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { App, Chart, Size } from 'cdk8s';
import { AppSecret, BackupStore, Credentials, DatabaseEngine, ReplicatedDatabase } from '../../../lib';
import { FORMATS, Report } from '../../../lib/cli/commands/prove/report';
import { NAMESPACE, apply, find, kubectl, list, waitFor } from '../helpers/cluster';
import { engine } from '../helpers/engine';
import { IMAGES, POSTGRES_VERSION } from '../engines/images';
import { CLIENT } from '../helpers/load';
import { newApp } from '../helpers/new-app';
import { print, scenarioWhere } from '../helpers/scenario';
import { ROLLOUT_SECONDS } from '../helpers/time-budgets';

/** The namespace of the runs, and a StorageClass that retains its volumes. */
const OWN = `${NAMESPACE}-prove`;
const { driver } = engine.clients;
const CLI = process.env.E2E_CLI ? [process.env.E2E_CLI] : ['-r', 'ts-node/register', join(__dirname, '../../../lib/cli/main.ts')];

function prove(args: string[], manifests = '') {
  let finish: (result: { code: unknown; stderr: string; report: Report }) => void;
  const result = new Promise<Parameters<typeof finish>[0]>((resolve) => { finish = resolve; });
  const child = execFile(process.execPath, [...CLI, 'prove', '--format=json', `--rate=${process.env.E2E_PER_SECOND ?? 50}`, ...args],
    (error, stdout, stderr) => finish({ code: error?.code ?? 0, stderr, report: stdout && JSON.parse(stdout) }));
  child.stdin!.end(manifests);
  child.stderr!.on('data', (lines) => print(80, lines.trim()));
  return { child, result };
}

/** A database without replicas, whose Secrets and backup store don't exist. */
function singleMember(): string {
  const chart = new Chart(newApp(), 'shop', { namespace: NAMESPACE });
  const credentials = AppSecret.existing('keys', ['access-key-id', 'secret-access-key']);
  const store = BackupStore.s3({ endpoint: 'https://store.invalid', bucket: 'backups', region: 'r', cidrs: ['203.0.113.0/24'], credentials });
  new ReplicatedDatabase(chart, 'orders', {
    engine: DatabaseEngine.postgresql({ version: POSTGRES_VERSION }),
    members: 1,
    storage: { size: Size.gibibytes(10) },
    systemCredentials: Credentials.fromSecret('mine'),
    backup: { store },
    restoreFrom: { store, path: 'old/orders' },
  });
  return App.of(chart).synthYaml();
}

const volumes = async () => (await list('persistentvolumes')).filter(({ spec }) => spec.claimRef?.namespace === OWN);
const FROM_MANIFESTS = ['-', `--namespace=${OWN}`, `--image=${IMAGES.postgresql}`];

/** These scenarios use PostgreSQL with any E2E_ENGINE, and the runs of MySQL and Valkey don't load its image. */
const scenarioOnce = (name: string, body: () => Promise<void>): void => scenarioWhere(driver === 'postgresql', 'it runs with PostgreSQL', name, body);

describe('cdk8s-patterns prove', () => {
  afterEach(async () => expect([await find(`namespace/${OWN}`), await volumes()]).toEqual([undefined, []]));

  scenarioWhere(driver in IMAGES, 'it supports only the built-in engines', 'passes with the defaults', async () => {
    const { code, report } = await prove([`--engine=${driver}`, `--namespace=${OWN}`, `--image=${IMAGES[driver]}`]).result;
    print(80, FORMATS.text(report));
    expect([code, report.writes!.lost]).toEqual([0, 0]);
    const frozen = report.scenarios.find(({ name }) => name === 'freeze-primary')!;
    expect(frozen.pauseSeconds).toBeGreaterThan(1);
  });

  scenarioOnce('fails for a single member that loses its volume, and leaves an existing namespace empty and no retained volume', async () => {
    const standard = (await list('storageclasses')).find(({ metadata }) => metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true');
    await kubectl(['create', 'namespace', OWN]);
    try {
      await kubectl(['label', 'namespace', OWN, 'pod-security.kubernetes.io/enforce=restricted']);
      await apply(JSON.stringify({ ...standard, metadata: { name: OWN }, reclaimPolicy: 'Retain' }));
      const { code, report } = await prove([...FROM_MANIFESTS, `--storage-class=${OWN}`, '--scenario=lose-volume'], singleMember()).result;
      print(80, FORMATS.text(report));
      expect([code, report.reasons, report.leftovers]).toEqual([1, [expect.stringContaining('acknowledged rows are lost')], []]);
      const left = await list('all,pvc,secrets,configmaps,serviceaccounts,roles,rolebindings,networkpolicies,pdb', '', '-n', OWN);
      expect(left.map(({ metadata }) => metadata.name)).toEqual(['kube-root-ca.crt', 'default']);
    } finally {
      await kubectl(['delete', 'namespace,storageclass', OWN]);
    }
  });

  scenarioOnce('cleans up after SIGINT', async () => {
    const { child, result } = prove(FROM_MANIFESTS, singleMember());
    await waitFor('a volume', ROLLOUT_SECONDS, async () => (await volumes()).length > 0).finally(() => child.kill('SIGINT'));
    expect(await result).toMatchObject({ code: 2, report: { verdict: 'inconclusive', reasons: ['stopped by SIGINT'], leftovers: [] } });
  });

  scenarioOnce('refuses a namespace that has a pod', async () => {
    expect(await prove(['--engine=postgresql', `--namespace=${NAMESPACE}`]).result).toMatchObject({ code: 2, stderr: expect.stringContaining(`pod/${CLIENT}`) });
    expect(await find(`pod/${CLIENT}`)).toBeDefined();
  });
});
