import { DatabaseEngine, PostgresVersion } from '../../lib';
import { exec, get, isReady, tryKubectl, waitFor } from '../../test/e2e/helpers/cluster';
import { deleteObjects, newPrefix } from '../../test/e2e/helpers/object-store';
import { JOB_POD, MEMBER, Subject, TIMEOUT, database, inTurns, install, startWithJobPod, timed } from './pods';

const PATH = `${newPrefix()}/postgresql`;
const PROGRAM = 'postgresql_tasks.py';
const command = (...words: string[]): string[] => ['python3', `/tmp/${PROGRAM}`, ...words];

export const postgresql: Subject = {
  yardstick: 'a tuned pgBackRest',
  share: 0.9,

  async start() {
    await startWithJobPod(database(DatabaseEngine.postgresql({ version: PostgresVersion.V18 }), PATH));
    await waitFor('the member', 300, async () => isReady(await get(`pod/${MEMBER}`)));
    await install(MEMBER, PROGRAM);
    await install(JOB_POD, PROGRAM);
  },

  async compare(gibibytes) {
    const bytes = (await exec(MEMBER, command('grow', `${gibibytes}`), TIMEOUT)).trim();
    const task = (pod: string, name: string) => () => timed(pod, command(name, bytes));
    const backup = await inTurns(gibibytes, task(JOB_POD, 'backup'), task(MEMBER, 'tuned-backup'));
    await exec(MEMBER, command('shrink'), TIMEOUT);
    const restore = await inTurns(gibibytes, task(MEMBER, 'restore'), task(MEMBER, 'tuned-restore'));
    return { backup, restore };
  },

  async clean() {
    await tryKubectl(['delete', 'statefulset/bench', '--cascade=foreground'], TIMEOUT);
    await deleteObjects(PATH);
  },
};
