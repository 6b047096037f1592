import { execFileSync } from 'child_process';
import { join } from 'path';
import { App } from 'cdk8s';
import { Account, BackupStore, EgressByName } from '../../lib';
import { aChart, objectsOf } from '../given';
import { testWithPython } from '../python';
import { CIDRS, aCluster, aStore } from './given';

const AWS = Account.aws('arn:aws:iam::123456789012:role/backups');
const GCP = Account.gcp('backups@my-project.iam.gserviceaccount.com');
const AZURE = Account.azure('11111111-2222-3333-4444-555555555555');
const GLOBAL = 'sts.amazonaws.com';
const REGIONS: [string, string, string[]][] = [
  ['eu-central-1', 'amazonaws.com', [GLOBAL]],
  ['us-east-1', 'amazonaws.com', [GLOBAL]],
  ['us-gov-west-1', 'amazonaws.com', []],
  ['cn-northwest-1', 'amazonaws.com.cn', []],
  ['eusc-de-east-1', 'amazonaws.eu', []],
  ['us-iso-east-1', 'c2s.ic.gov', []],
  ['us-isob-east-1', 'sc2s.sgov.gov', []],
  ['eu-isoe-west-1', 'cloud.adc-e.uk', []],
  ['us-isof-south-1', 'csp.hci.ic.gov', []],
];

const s3 = (account: Account, region = 'eu-central-1') => aStore({ credentials: undefined, account, region });
const gcs = (account: Account) => BackupStore.gcs({ bucket: 'backups', cidrs: CIDRS, account });
const azure = (account: Account, endpoint?: string) =>
  BackupStore.azure({ storageAccount: 'acme', container: 'backups', cidrs: CIDRS, account, endpoint });

/** The policy of a plugin with host names shows where the pods may go. */
function tokenHostsOf(store: BackupStore): string[] {
  const chart = aChart();
  EgressByName.of(chart.node.root as App).useCilium();
  const policies = objectsOf(aCluster({ backup: { store } }, undefined, chart)).filter(({ kind }) => kind === 'CiliumNetworkPolicy');
  return [...new Set(JSON.stringify(policies).match(/\b(sts|login)\.[\w.-]+\w/g))].sort();
}

describe('egress to the token service', () => {
  test.each(REGIONS)('in %s stays in the partition', (region, domain, others) => {
    expect(tokenHostsOf(s3(AWS, region))).toEqual([...others, `sts.${region}.${domain}`]);
  });

  testWithPython('is to the host that pgBackRest calls', () => {
    const program = 'import sys; from cdk8s_patterns.postgresql.backup import repository as r; r.version = lambda: (2, 59)\n'
      + 'for region in sys.argv[1:]: print(r.aws_identity(region)["sts-host"])';
    const hosts = execFileSync('python3', ['-B', '-c', program, ...REGIONS.map(([region]) => region)],
      { cwd: join(__dirname, '..', 'programs'), encoding: 'utf8' });
    expect(hosts.trim().split('\n')).toEqual(REGIONS.map(([region, domain]) => `sts.${region}.${domain}`));
  });

  test.each([
    ['windows.net', 'login.microsoftonline.com'],
    ['chinacloudapi.cn', 'login.chinacloudapi.cn'],
    ['usgovcloudapi.net', 'login.microsoftonline.us'],
  ])('of Azure stays in the cloud of %s', (domain, host) => {
    expect(tokenHostsOf(azure(AZURE, `https://acme.blob.core.${domain}`))).toEqual([host]);
  });
});

describe.each(Object.entries({ s3, gcs, azure }))('a store of the type %s', (type, store) => {
  test.each<[string, Account]>([['s3', AWS], ['s3', Account.eksPodIdentity()], ['gcs', GCP], ['azure', AZURE]])(
    'rejects an identity for %s exactly if that is another cloud', (cloud, account) => {
      const message = `account is an identity for BackupStore.${cloud}(), and gives no access to BackupStore.${type}()`;
      const create = expect(() => aCluster({ backup: { store: store(account) } }));
      (cloud === type ? create.not : create).toThrow(message);
    });
});
