import { spawnSync } from 'child_process';
import { median, print } from '../measure';

const AIM = 2.5;
const ROUNDS = 11;
/** Each command of a stage, with the one of kubectl that comes closest. */
const PAIRS: [ours: string[], plain: string[]][] = [
  [['status'], ['get', 'all']],
  [['logs', 'web'], ['logs', 'deployment/web']],
  [
    ['shell', 'database', '--', '-c', 'select 1'],
    ['exec', 'database-0', '--container=postgresql', '--', 'psql', '-U', 'postgres', '-c', 'select 1'],
  ],
];

export function secondsOf(program: string, args: string[]): number {
  const start = performance.now();
  const { status, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) {
    throw new Error(`${program} ${args.join(' ')} has failed: ${stderr}`);
  }
  return (performance.now() - start) / 1000;
}

/** Compares the everyday commands, through the script of a stage, with kubectl. */
export function measureCommands(script: string, namespace: string): void {
  const kubectl = process.env.KUBECTL ?? 'kubectl';
  for (const [ours, plain] of PAIRS) {
    const rounds = Array.from({ length: ROUNDS }, () =>
      [secondsOf(script, ours), secondsOf(kubectl, [`--namespace=${namespace}`, ...plain])]);
    const [own, other] = [0, 1].map((side) => median(rounds.map((pair) => pair[side])));
    print({
      what: `bin/production ${ours[0]}, against kubectl ${plain[0]}, in ${ROUNDS} rounds`,
      details: `${own.toFixed(2)} s; kubectl ${other.toFixed(2)} s`,
      ratio: own / other,
      limit: AIM,
    });
  }
}
