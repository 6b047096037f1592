import { start } from './start-app';
import { createNamespaces, find, kubectl, printDiagnostics } from './cluster';
import { engine } from './engine';
import { POWER_CLASS } from './power-failure';
import { pullImages } from './pull-images';
import { isDiscarded } from './shared-app';
import { SHARED_CLASS } from './volumes';

/** Starts the app once for all files. With E2E_KEEP, an existing one is reused. */
export default async function setUp(): Promise<void> {
  await kubectl(['version']); // fails fast if there is no cluster
  if (await find(`storageclass/${POWER_CLASS}`)) process.env.E2E_CAN_CUT_POWER = 'yes';
  if (await find(`storageclass/${SHARED_CLASS}`)) process.env.E2E_HAS_SHARED_CLASS = 'yes';
  // with .ci/suite, a file starts the app only if it needs it. 01 measures this start
  if (process.env.E2E === 'suite' && !process.env.E2E_FILES!.startsWith('01-')) {
    if (await isDiscarded()) await pullImages(engine.synth({}));
    return;
  }
  const kept = process.env.E2E_KEEP && await find(`statefulset/${engine.cluster}`) && !await isDiscarded();
  if (!kept) {
    await createNamespaces();
    await pullImages(engine.synth({}));
  }
  try {
    const seconds = await start();
    if (!kept) process.env.E2E_UP_SECONDS = String(seconds);
  } catch (error) {
    await printDiagnostics();
    throw error;
  }
}
