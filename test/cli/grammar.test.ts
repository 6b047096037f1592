import * as fc from 'fast-check';
import { COMMANDS } from '../../lib/cli/commands';
import { run } from '../../lib/cli/run';
import { parseDuration } from '../../lib/cli/terminal';
import { invoke } from './invoke';

/** Returns what a command would get, or the error. */
async function parsed(line: string): Promise<any> {
  let result: unknown;
  const commands = COMMANDS.map((entry) => ({
    ...entry,
    load: async () => ({ command: { ...(await entry.load()).command, run: (given: any) => (result = given, 0) } }),
  }));
  await run(line.split(' '), { print: () => result = 'help', warn: (error) => result = error }, commands);
  return result;
}

test.each(['-d', '--detach', '--help', '-n shop', '--timeout=1m', '--unknown', 'a -x -- b'])(
  'run refuses %s after the user\'s command, and passes it on after --', async (option) => {
    expect(await parsed(`run web bin/purge ${option}`)).toContain(`as in run web -- bin/purge ${option}`);
    expect(await parsed(`run web -- bin/purge ${option}`))
      .toMatchObject({ args: ['web', 'bin/purge', ...option.split(' ')], options: { detach: undefined } });
  });

test('run takes its options before the user\'s command', async () => {
  expect(await parsed('--stage production run -d web bin/purge old'))
    .toMatchObject({ args: ['web', 'bin/purge', 'old'], options: { stage: 'production', detach: true } });
});

test.each(['status', 'history', 'diff', 'backups', 'prove', 'picture', 'capacity'])('%s has -o', async (name) => {
  for (const option of ['-o json', '-ojson', '--output=json', '--format json']) {
    expect((await parsed(`${name} ${option}`)).options.format).toBe('json');
  }
});

test('each command of a project takes a stage, but not two', async () => {
  for (const { name } of COMMANDS.filter((one) => !['init', 'from-image'].includes(one.name))) {
    expect((await parsed(`--project a --stage b ${name}`)).options).toMatchObject({ project: 'a', stage: 'b' });
    expect(await parsed(`--stage b ${name} --stage c`)).toContain('given 2 times');
  }
  expect(await parsed('--project a --stage b init')).toContain('works on no stage');
});

test('the help has groups, and the exit codes of each command', async () => {
  expect((await invoke('--stage=a', 'help')).stdout).toMatch(/^Releases:\n {2}diff .*\n {2}deploy /m);
  expect((await invoke('run', '--help')).stdout).toMatch(/Exit codes: that of the program.*$/);
});

test('a duration is the sum of its parts, and has nothing else', async () => {
  const units = Object.entries({ s: 1, secs: 1, m: 60, minute: 60, h: 3600, hours: 3600, d: 86_400, days: 86_400 });
  const part = fc.tuple(fc.nat(999), fc.constantFrom('', ' '), fc.constantFrom(...units));

  const junks = fc.constantFrom('-', '.', 'x', '1w', '!');
  await fc.assert(fc.property(fc.array(part, { minLength: 1 }), junks, (parts, junk) => {
    const text = parts.map(([amount, space, [unit]]) => `${amount}${space}${unit}`).join(parts[0][1]);

    expect(parseDuration(text)).toBe(parts.reduce((sum, [amount, , [, seconds]]) => sum + amount * seconds, 0));
    expect([junk + text, text + junk, `${text}5`, ''].map(parseDuration)).toEqual(Array(4).fill(NaN));
  }), { seed: 1 });
});
