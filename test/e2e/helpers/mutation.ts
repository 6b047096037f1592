import { print } from './scenario';

/** Expects a scenario's own check to fail while the guarantee is switched off; prints its message. */
export async function expectDetected(guarantee: string, check: () => unknown): Promise<void> {
  let failure: string | undefined;
  try {
    await check();
  } catch (error) {
    // an inconclusive run detects nothing, and neither does a check that couldn't run
    if (error instanceof TypeError || /^(inconclusive:|kubectl )/.test((error as Error).message)) throw error;
    // eslint-disable-next-line no-control-regex -- jest colours its messages
    failure = (error as Error).message.replace(/\x1b\[\d+m/g, '').split('\n').filter((line) => line.trim()).join(' | ').slice(0, 300);
  }
  print('mutation', `${guarantee}: ${failure === undefined ? 'NOT detected: the check passes' : `detected: ${failure}`}`);
  if (failure === undefined) throw new Error(`${guarantee}: the scenario's check passes without the guarantee`);
}

/** Control run: the same check has to pass while the guarantee is on. */
export async function expectPasses(guarantee: string, check: () => unknown): Promise<void> {
  await check();
  print('mutation', `${guarantee}: passes with the guarantee`);
}
