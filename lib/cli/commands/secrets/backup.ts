import { KubeObject, backedUpSecrets } from '../../../analysis/objects';
import { constructName } from '../../progress/diagnosis';
import { Session, commandFor } from '../../cluster';
import { runJobOf, secretBackupsIn } from '../../stores';
import { ExitCode, Invocation } from '../../terminal';

/** Longer than the observation of a lease after a disaster. */
const BACKUP_SECONDS = 300;

/** Backs up a Secret, if a CronJob among the live objects does that. Returns whether nothing has failed. */
export async function backUp(
  name: string, live: KubeObject[], session: Session, invocation: Invocation,
): Promise<boolean> {
  const cronJobs = secretBackupsIn(live).filter((one) => !one.spec.suspend && backedUpSecrets(one).includes(name));
  for (const cronJob of cronJobs) {
    const lines: string[] = [];
    const quiet = { ...invocation, redraw: undefined, warn: (): void => {}, print: (line: string) => lines.push(line) };
    const code = await runJobOf(cronJob, session, BACKUP_SECONDS, quiet)
      .catch(({ message }) => lines.push(message) && ExitCode.ERROR);
    if (code !== ExitCode.OK) {
      const again = commandFor(session, 'backups', constructName(cronJob), '--now');
      lines.push(`The Secret ${name} has the change, and its backup doesn't. To repeat that: ${again}`);
      invocation.print(lines.join('\n'));
      return false;
    }
    invocation.print(`Backed up the Secret ${name}.`);
  }
  return true;
}
