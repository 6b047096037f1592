import { KubeObject, ObjectSet } from '../../lib/analysis/objects';
import { InputError } from '../../lib/cli/terminal/command';
import { MigrationLog } from '../../lib/cli/releases/migration-log';
import { Narrator } from '../../lib/cli/progress/narrator';

const LABELS = {
  'app.kubernetes.io/managed-by': 'cdk8s',
  'app.kubernetes.io/component': 'job',
  'app.kubernetes.io/instance': 'migrate',
};

function podIn(state: object): KubeObject {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'pod', uid: 'pod', labels: LABELS },
    spec: { initContainers: [{ name: 'await-servers' }], containers: [{ name: 'migrate' }] },
    status: { containerStatuses: [{ name: 'migrate', state }] },
  };
}

/** Shows a log after each of these numbers of its characters was written, as the kubelet would serve it. */
async function follow(lines: [second: number, text: string][], cuts: number[], fails = -1): Promise<string[]> {
  const whole = lines.map(([second, text]) => `2030-01-01T00:00:0${second}.123456789Z ${text}`).join('\n');
  const printed: string[] = [];
  let written = '';
  const read = async (_: string, __: string, { sinceTime }: { sinceTime?: string }): Promise<string> => {
    if (written.length === fails) throw new InputError('kubectl logs failed');
    const since = sinceTime?.slice(0, -1) ?? '';
    return written.split('\n').filter((line) => line === '' || line >= since).join('\n');
  };
  const narrator = new Narrator({ print: (line) => printed.push(line), warn: jest.fn() });
  const log = new MigrationLog({ log: read }, narrator, new ObjectSet([]));
  for (const cut of cuts) {
    written = whole.slice(0, cut);
    await log.show([podIn({ running: {} })]);
  }
  written = whole;
  await log.show([podIn({ terminated: {} })]);
  await log.show([podIn({ terminated: {} })]);
  return printed;
}

describe('the log of a migration', () => {
  const lines: [number, string][] = [[1, 'step'], [1, 'step'], [1, 'index'], [2, 'step'], [4, 'no line break']];

  test('has each line once, wherever the checks and a lost request fall', async () => {
    for (let first = 0; first < 200; first += 7) {
      for (const step of [0, 5, 36, 80]) {
        expect(await follow(lines, [first, first + step, first + 2 * step], step === 36 ? first + step : -1)
          .then((printed) => printed.join())).toBe(lines.map(([, text]) => `migrate | ${text}`).join());
      }
    }
  });

  test('has no passwords and no control characters', async () => {
    const [line] = await follow([[1, '\x1b[31mpostgres://app:hunter2@db \x07']], []);

    expect(line).toMatch(/^migrate \| postgres:\/\/app:\*\*\*@db [ -~]*$/);
  });
});

describe('a command that waits', () => {
  beforeEach(() => jest.useFakeTimers());
  afterEach(() => jest.useRealTimers());

  test('is never silent for a minute, except at a prompt', async () => {
    const times: number[] = [];
    const warn = jest.fn(() => times.push(Date.now()));
    const confirm = async (): Promise<boolean> => Boolean(await jest.advanceTimersByTimeAsync(600_000));
    await Narrator.during({ print: warn, warn, confirm }, async (narrator) => {
      await narrator.confirm!('Deploy?', new AbortController().signal);
      expect(times).toEqual([]);
      narrator.awaited = 'migrate';
      narrator.print('Plan');
      await jest.advanceTimersByTimeAsync(200_000);
    });

    expect(times.slice(1).map((time, i) => time - times[i])).toEqual([45_000, 45_000, 45_000, 45_000]);
    expect(warn).toHaveBeenLastCalledWith('[780s] still waiting for migrate');
    expect(jest.getTimerCount()).toBe(0);
  });

  test('erases its table before a line', () => {
    const write = jest.fn();
    const narrator = new Narrator({ print: write, warn: write, redraw: write });
    narrator.redraw!(['table']);
    ['one', 'two'].forEach(narrator.print);

    expect(write.mock.calls.flat()).toEqual([['table'], [], 'one', 'two']);
  });
});
