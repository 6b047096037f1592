import { format } from 'util';

// Tests assert the warnings that they expect, and a run prints only its results: any other output fails the test that causes it.
for (const method of ['log', 'info', 'warn', 'error'] as const) {
  console[method] = (...output) => {
    throw new Error(`unexpected output: ${format(...output)}: assert it with jest.spyOn(console, '${method}').mockImplementation()`);
  };
}
