// @engines postgresql-18
// @needs s3 test/e2e/pooler/pgbouncer.image readme
// @set-up deploy/set-up.ts
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NAMESPACE, OUTSIDE, exec, kubectl, list, resetNamespaces } from '../helpers/cluster';
import {
  STORE_POD_PORT, deleteObjects, firstBackup, installStoreSecret, newPrefix, runBackupJob,
} from '../helpers/object-store';
import { print, scenario } from '../helpers/scenario';
import { MARK, Variant, install, secret, settled, writing } from './program';

const SNIFFER = ['python3', '-c', readFileSync(join(__dirname, 'sniffer.py'), 'utf8')];
/** PostgreSQL and its pooler, Patroni, pgBackRest, and the store. */
const PORTS = [5432, 8008, 8432, STORE_POD_PORT].map(String);

/** Starts to record on each node, and returns the pods. */
async function record(): Promise<string[]> {
  const nodes = (await list('nodes', '!node-role.kubernetes.io/control-plane')).map(({ metadata }) => metadata.name);
  for (const nodeName of nodes) {
    const container = {
      name: 'sniffer', image: 'docker.io/library/python:3.13.18-alpine3.24', command: [...SNIFFER, 'record', ...PORTS],
      securityContext: { capabilities: { add: ['NET_RAW', 'NET_ADMIN'] } },
    };
    const spec = { nodeName, hostNetwork: true, terminationGracePeriodSeconds: 1, containers: [container] };
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: nodeName, namespace: OUTSIDE }, spec });
    await kubectl(['create', '-n', OUTSIDE, '-f', '-'], { input });
  }
  await kubectl(['wait', '-n', OUTSIDE, '--for=condition=Ready', 'pods', '--all']);
  return nodes;
}

/** Returns how often the marked row and the passwords cross the network in a deploy, a failover, a backup and a restore. */
async function exposed(variant: Variant): Promise<{ rows: number; passwords: number }> {
  const prefix = newPrefix();
  await resetNamespaces();
  await installStoreSecret();
  const sniffers = await record();
  try {
    await install({ ...variant, prefix });
    await writing();
    await firstBackup();
    await kubectl(['delete', 'pod', '-l', 'role=primary']);
    await settled();
    await writing();
    expect(await runBackupJob('operations', 'backup')).toContain('backup succeeded');
    expect(await runBackupJob('operations', 'drill')).toContain('drill succeeded');
  } finally {
    await deleteObjects(prefix);
  }
  const [system, ...logins] = await Promise.all(['orders-system', 'orders-db-orders', 'orders-pooler'].map(secret));
  const basic = Buffer.from(`patroni:${system['restapi-password']}`).toString('base64');
  const texts = [MARK, basic, ...Object.values(system), ...logins.map(({ password }) => password)];
  const results = await Promise.all(sniffers.map(async (pod) =>
    JSON.parse(await exec(pod, [...SNIFFER, 'find', ...texts], { namespace: OUTSIDE }))));
  const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b, 0);
  const found = {
    rows: sum(results.map((one) => one.found[0])), passwords: sum(results.flatMap((one) => one.found.slice(1))),
  };
  const bytes = sum(results.map((one) => one.bytes));
  print('operations', `${NAMESPACE}: ${JSON.stringify(found)} in ${(bytes / 2 ** 20).toFixed(0)} MiB of packets`);
  // two replicas have copied the primary
  expect(bytes).toBeGreaterThan(40 * 2 ** 20);
  return found;
}

describe('the traffic of PostgreSQL without tls', () => {
  scenario('has no row and no password', async () => {
    expect(await exposed({})).toEqual({ rows: 0, passwords: 0 });
  });

  scenario('had both in 0.6.0', async () => {
    const { rows, passwords } = await exposed({ isOld: true });

    expect(Math.min(rows, passwords)).toBeGreaterThan(0);
  });
});
