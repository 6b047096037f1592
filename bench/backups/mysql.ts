import { execFileSync, execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { DatabaseEngine, MysqlVersion } from '../../lib';
import { INTERPRETER } from '../../lib/engines/mysql/image';
import { NAMESPACE, exec } from '../../test/e2e/helpers/cluster';
import { deleteObjects, newPrefix } from '../../test/e2e/helpers/object-store';
import { JOB_POD, Subject, TIMEOUT, database, inTurns, install, startWithJobPod, timed } from './pods';

const PATH = `${newPrefix()}/mysql`;
const PROGRAM = 'mysql_tasks.py';
const command = (...words: string[]): string[] => [...INTERPRETER, `/tmp/${PROGRAM}`, ...words];

/** The image lacks the yardstick's programs, so it gets those of this machine. */
function copyTool(name: string): void {
  const input = readFileSync(execSync(`command -v ${name} || { echo 'install ${name}' >&2; false; }`).toString().trim());
  const script = `cat > /scratch/${name} && chmod +x /scratch/${name}`;
  execFileSync(process.env.KUBECTL ?? 'kubectl', ['exec', '-i', '-n', NAMESPACE, JOB_POD, '--', 'sh', '-c', script], { input });
}

export const mysql: Subject = {
  yardstick: 'pigz -1, openssl enc and rclone',
  share: 0.8,

  async start() {
    const objects = database(DatabaseEngine.mysql({ version: MysqlVersion.V9_7 }), PATH);
    // the transfers are between the Job's scratch volume and the store
    await startWithJobPod(objects.filter(({ kind }) => !['StatefulSet', 'Deployment'].includes(kind)));
    await install(JOB_POD, PROGRAM);
    ['pigz', 'rclone'].forEach(copyTool);
  },

  async compare(gibibytes) {
    await deleteObjects(PATH);
    await exec(JOB_POD, command('grow', `${gibibytes}`), TIMEOUT);
    const task = (name: string) => () => timed(JOB_POD, command(name));
    return {
      upload: await inTurns(gibibytes, task('upload'), task('piped-upload')),
      download: await inTurns(gibibytes, task('download'), task('piped-download')),
    };
  },

  clean: () => deleteObjects(PATH),
};
