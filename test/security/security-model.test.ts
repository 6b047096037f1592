import { readFileSync, writeFileSync } from 'fs';
import { join } from 'path';
import { ACCOUNTS, Grant, ServiceAccount } from './accounts';

const PAGE = join(__dirname, '../../docs/explanation/security.md');
const TABLE = /^\| ServiceAccount \|.*\n(\|.*\n)*/m;
const HEADER = '| ServiceAccount | Role | a compromised pod also reaches |\n|---|---|---|\n';
const ENGINES = ['postgresql', 'mysql', 'rabbitmq', 'valkey'];
const ofEngines = (...suffixes: string[]) =>
  ENGINES.flatMap((engine) => suffixes.map((suffix) => `${engine}-${suffix}`));

/** Each row has what any of its ServiceAccounts may do. */
const ROWS: { [title: string]: string[] } = {
  'PostgreSQL members': ['postgresql'],
  'MySQL members': ['mysql'],
  'RabbitMQ members': ['rabbitmq'],
  'Valkey members': ['valkey'],
  'controllers': ofEngines('controller'),
  'credentials Jobs': [...ofEngines('credentials'), 'cnpg-credentials'],
  'backup and drill Jobs': ofEngines('backup', 'drill'),
  'Jobs that back up volumes and Secrets to a bucket': ['files-backup', 'files-drill'],
  'their controllers': ['files-backups'],
  'snapshot Jobs': ['queue-backup', 'uploads-backup'],
  'snapshot drills': ['queue-drill'],
  'snapshot metrics': ['queue-backup-metrics'],
  '`BootstrapJob` launchers': ['seed-launch'],
  '`dataImport`': ['postgresql-import'],
  '[init containers of bindings](../how-to/connections.md#the-init-container-of-a-binding)': ['client'],
  'migrations': ['migrate'],
  '`replaceStuckPods`': ['queue-rollback'],
  '`expansion` without a controller': ['queue-expansion'],
};

/** What a right points to, beyond the objects that it names. */
const CONSEQUENCES: [right: RegExp, reach: string][] = [
  [/^create jobs/, 'all Secrets ¹'],
  [/^create secrets/, 'ServiceAccount tokens ²'],
  [/^delete persistentvolumeclaims/, 'data deletion'],
  [/^patch pods /, 'members\' images and labels ³'],
  [/^create pods\/exec/, 'commands in pods ⁴'],
];

const VERBS = ['get', 'list', 'watch', 'create', 'patch', 'delete'];
const unique = (values: string[]) => [...new Set(values)];

/** Resources with the same verbs are listed together. */
function rightsOf(all: Grant[]): string {
  const grants = all.filter(({ resource, verb, names }) =>
    names === undefined || !all.some((other) => !other.names && other.resource === resource && other.verb === verb));
  const subjectOf = ({ resource, names }: Grant) => names === undefined ? `**\`${resource}\`**` : `\`${resource}\``;
  const verbsOf = (subject: string) =>
    unique(grants.filter((grant) => subjectOf(grant) === subject).map(({ verb }) => verb))
      .sort((one, other) => VERBS.indexOf(one) - VERBS.indexOf(other)).join(', ');
  const subjects = unique(grants.map(subjectOf)).sort();
  return unique(subjects.map(verbsOf))
    .map((verbs) => `${verbs} ${subjects.filter((subject) => verbsOf(subject) === verbs).join(', ')}`)
    .join('; ') || 'no token';
}

function reachOf(grants: Grant[], egress: any[]): string {
  const rights = grants.map(({ verb, resource }) => `${verb} ${resource} `);
  const peers = egress.filter(({ ports }) => !ports.some(({ protocol }: any) => protocol === 'UDP'))
    .flatMap(({ to = [] }) => to);
  const ports = unique(peers.map(({ ipBlock }) => ipBlock ? 'store' : 'members')).sort();
  return [
    ...CONSEQUENCES.filter(([right]) => rights.some((one) => right.test(one))).map(([, reach]) => reach),
    ...ports.length > 0 ? [`ports of ${ports.join(' and ')}`] : [],
  ].join('; ') || '–';
}

function row([title, names]: [string, string[]]): string {
  const accounts: ServiceAccount[] = ACCOUNTS.filter(({ name }) => names.includes(name));
  const grants = accounts.flatMap((account) => account.grants);
  return `| ${title} | ${rightsOf(grants)} | ${reachOf(grants, accounts.flatMap(({ egress }) => egress))} |\n`;
}

describe('the page "Security model"', () => {
  test('has a row for each ServiceAccount', () => {
    expect(Object.values(ROWS).flat().sort()).toEqual(ACCOUNTS.map(({ name }) => name));
  });

  test('has the rendered Roles and NetworkPolicies: `npx jest test/security -u` updates it', () => {
    const table = HEADER + Object.entries(ROWS).map(row).join('');
    if (process.argv.includes('-u')) {
      writeFileSync(PAGE, readFileSync(PAGE, 'utf8').replace(TABLE, () => table));
    }

    expect(TABLE.exec(readFileSync(PAGE, 'utf8'))?.[0]).toBe(table);
  });

  test('is right that exactly the pods with a Role reach the ports 443 and 6443 of any address', () => {
    const openPorts = ({ egress }: ServiceAccount) => egress.filter(({ to }) => to === undefined)
      .flatMap(({ ports }) => ports.map(({ port }: any) => port));

    expect(ACCOUNTS.map(openPorts)).toEqual(ACCOUNTS.map(({ grants }) => grants.length > 0 ? [443, 6443] : []));
  });
});
