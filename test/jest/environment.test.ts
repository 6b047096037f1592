import { readFileSync } from 'fs';
import { aChart, aWebApp, objectsOf } from '../given';

describe('the library, which the test files of a worker share,', () => {
  const warns = () => objectsOf(aWebApp(aChart(), { nonsense: 1 } as any));

  test('fails a test with its output', () => {
    expect(warns).toThrow('unexpected output: ');
  });

  test('prints to the mocks of this file', () => {
    const warn = jest.spyOn(console, 'warn').mockImplementation();
    warns();

    expect(warn).toHaveBeenCalledTimes(1);
    warn.mockRestore();
  });

  test('has the lines of its sources, and those of the test, in a stack trace', () => {
    let stack = '';
    try {
      aWebApp(aChart(), { port: 0 });
    } catch (error) {
      stack = (error as Error).stack!;
    }
    const lines = [...stack.matchAll(/([^ (]+\.ts):(\d+):/g)]
      .map(([, file, line]) => readFileSync(file, 'utf8').split('\n')[Number(line) - 1]);

    expect(lines[0]).toContain('new ValidationError(');
    expect(lines.at(-1)).toContain('{ port: 0 }');
  });
});
