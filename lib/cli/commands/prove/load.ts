import type { KubectlCall } from '../../system';
import { HistoryReport, checkHistory } from './ledger/check-history';
import { LoadRecord, WriteWindow } from './ledger/load-record';
import { LOAD } from './load-pod';

/** The longest time between two acknowledged writes while the load is undisturbed: the timeout of the client. */
const UNDISTURBED_MS = 3000;
const READ_SECONDS = 300;

/** The ledger of the load pod. The pod logs each write with its own clock, so a slow connection to the cluster changes no result. */
export class Load {
  private readonly record: LoadRecord;
  private now = 0;
  private offset = 0;
  private lastError = 'no error';

  public constructor(private readonly kubectl: KubectlCall, private readonly readCommand: string[], perSecond: number) {
    this.record = new LoadRecord({ load: LOAD, first: '0', perSecond }, () => this.now);
    this.record.mark('bootstrap', false);
  }

  /** The current window, as of the last `update`. */
  public get window(): WriteWindow {
    return this.record.report().windows.pop()!;
  }

  /** Reads the new lines of the log (load.py), which is ASCII. */
  public async update(): Promise<void> {
    const lines = (await this.exec(['tail', '-c', `+${this.offset + 1}`, '/tmp/events'])).split('\n').slice(0, -1);
    const { record, record: { history } } = this;
    for (const line of lines) {
      const [at, event, value] = JSON.parse(line);
      this.offset += line.length + 1;
      this.now = at;
      if (event === 'sent') {
        history.sent(history.next());
      } else if (event === 'acked') {
        record.acknowledged(value);
      } else if (event === 'failed') {
        record.failed({ message: this.lastError = value });
      }
    }
  }

  /** Throws the last error of the client unless writes are acknowledged. */
  public async checkWrites(): Promise<void> {
    await this.update();
    const { acked, silentMs } = this.record.report();
    if (acked === 0 || silentMs > UNDISTURBED_MS) {
      throw new Error(`no write is acknowledged: ${this.lastError}`);
    }
  }

  /** Starts a new window. */
  public async mark(label: string, steady: boolean): Promise<void> {
    await this.update();
    this.record.mark(label, steady);
  }

  /** Reads everything back, and compares it with the acknowledged writes. */
  public async verify(): Promise<HistoryReport> {
    const { history } = this.record;
    await this.update();
    const before = history.snapshot();
    // mysqlsh may print warnings first
    const { numbers, ...order } = JSON.parse((await this.exec(this.readCommand, READ_SECONDS)).trim().split('\n').pop()!);
    const there = new Uint8Array(history.count);
    numbers.forEach((number: number) => there[number] = 1);
    history.read(before, there, order);
    return checkHistory(this.record.text());
  }

  private exec(command: string[], seconds?: number): Promise<string> {
    return this.kubectl(['exec', LOAD, '-c', 'load', '--', ...command], { seconds });
  }
}
