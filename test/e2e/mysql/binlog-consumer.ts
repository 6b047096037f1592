import { exec, find, sleep, waitFor } from '../helpers/cluster';
import { LOAD_LABELS, startPod, stopPod } from '../helpers/load';
import { asOwner } from './members';

const POD = 'e2e-binlog';
const PAUSE_SECONDS = 4;
/** Not every image of a server has mysqlbinlog. The official one has it at most as a part of mysqlsh. */
const IMAGE = process.env.E2E_BINLOG_IMAGE ?? 'docker.io/library/mysql:9.7.2';
const PATH = 'PATH=$PATH:/usr/libexec/mysqlsh';
/** With GTIDs, the server ignores the name of the file. */
const READ = `${PATH} MYSQL_PWD=$(cat /credentials/password) timeout 10 mysqlbinlog --no-defaults -h posts-primary \\
  -u "$(cat /credentials/username)" --read-from-remote-source=BINLOG-DUMP-GTIDS --exclude-gtids="$0" --to-last-log -v --base64-output=DECODE-ROWS ''`;

/** Reads the binary log through the primary's Service, and resumes by GTID, as tools for change data capture do. */
export class BinlogConsumer {
  static async start(credentials: string, table: string): Promise<BinlogConsumer> {
    await waitFor(`the Secret ${credentials}`, 120, () => find(`secret/${credentials}`));
    await startPod(POD, ['sleep', 'infinity'], { image: IMAGE, labels: LOAD_LABELS, credentials });
    // later errors are ignored, because faults cause them
    await exec(POD, ['sh', '-c', `${PATH} mysqlbinlog --no-defaults --version`]);
    return new BinlogConsumer(table, await asOwner("select replace(@@gtid_executed, '\\n', '')"));
  }

  /** The first column of the rows that were inserted into the table. */
  readonly ids: string[] = [];
  private stopped = false;
  private readonly running: Promise<void>;

  private constructor(private readonly table: string, private position: string) {
    this.running = this.consume();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.running;
    await stopPod(POD);
  }

  private async consume(): Promise<void> {
    while (!this.stopped) {
      const log = await exec(POD, ['sh', '-c', READ, this.position]).catch(() => '');
      const all = (pattern: RegExp) => [...log.matchAll(pattern)].map(([, found]) => found);
      this.position = [this.position, ...all(/GTID_NEXT= '(\S+:\d+)'/g)].join();
      this.ids.push(...all(new RegExp(`INSERT INTO \\S+\`${this.table}\`\n### SET\n### +@1=(\\d+)`, 'g')));
      await sleep(PAUSE_SECONDS);
    }
  }
}
