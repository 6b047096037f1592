import { createInterface } from 'readline';

/** Prompts on the terminal for a line, which is empty at the end of the input. */
export async function ask(question: string, signal?: AbortSignal): Promise<string> {
  process.stderr.write(`${question} `);
  const lines = createInterface({ input: process.stdin, signal });
  const { value } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  return value ?? '';
}

/** Prompts on the terminal. Anything but yes is a no, also the end of the input. */
export async function confirm(question: string, signal: AbortSignal): Promise<boolean> {
  return /^\s*y(es)?\s*$/i.test(await ask(`${question} [y/N]`, signal));
}
