import { documentedCommands, runDocumented } from './documented-commands';
import { engine } from './engine';

const [OTHERS, VALKEY] = documentedCommands('how-to/passwords.md', 'Restore the system Secret');
const COMMANDS: Record<string, string | undefined> = { postgresql: OTHERS, mysql: OTHERS, rabbitmq: OTHERS, valkey: VALKEY };

/** The documented command of the engine under test. */
const restoreCommand = COMMANDS[process.env.E2E_ENGINE ?? 'postgresql'];

/** Restores the system Secret from the first member. */
export const restoreSystemSecret = (): Promise<string> => runDocumented([restoreCommand!.replace(/orders-/g, `${engine.cluster}-`)]);
