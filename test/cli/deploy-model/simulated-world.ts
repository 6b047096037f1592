import timers from 'timers/promises';
import type { KubeObject } from '../../../lib/analysis/objects';
import type { CommandResult } from '../../../lib/cli/system/process';
import { run } from '../../../lib/cli/run';
import { Waiting } from '../../../lib/cli/system/waiting';
import type { Outcome, World } from './play';
import type { Step } from './sequence';
import { SimulatedCluster } from './simulated-cluster';

const failure = (stderr: string): CommandResult => ({ code: 1, stdout: '', stderr });
/** Nothing that a killed run does reaches the cluster. */
const DEAD = failure('Error from server (Forbidden): killed');

/** Runs the whole command in this process and in virtual time. The test passes its calls of kubectl to `call`. */
export class SimulatedWorld implements World {
  public readonly cluster: SimulatedCluster = new SimulatedCluster(() => this.now);
  /** The verbs of the last deploy, without its dry runs. */
  public calls: string[] = [];
  /** The user at a terminal. */
  public confirm?: () => Promise<boolean>;
  /** What another client does after each call. */
  public meanwhile?: (call: string) => unknown;
  /** A test of a long wait needs fewer readings with this. */
  public shortestPauseMs = 0;
  private faults: Pick<Step, 'kill' | 'losesRead'> = {};
  private isKilled = false;
  private now = 1e12;

  /** Sets the faults of the next command. */
  public begin(faults: Pick<Step, 'kill' | 'losesRead'> = {}): void {
    Object.assign(this, { faults, calls: [], isKilled: false });
  }

  public async deploy(args: string[], faults: Pick<Step, 'kill' | 'losesRead'> = {}): Promise<Outcome> {
    this.begin(faults);
    const lines: string[] = [];
    const print = (line: string) => this.isKilled || lines.push(line);
    const terminal = { print, warn: print, confirm: this.confirm };
    const code = await this.inVirtualTime(() => run(['deploy', ...args], terminal));
    return { code: this.isKilled ? null : code, output: lines.join('\n') };
  }

  public async inVirtualTime<T>(work: () => Promise<T>): Promise<T> {
    const real = [Date.now, timers.setTimeout, Waiting.prototype.sleep] as const;
    Date.now = () => this.now;
    timers.setTimeout = async (ms = 0): Promise<any> => this.now += Math.max(ms, this.shortestPauseMs);
    Waiting.prototype.sleep = (seconds) => timers.setTimeout(seconds * 1000);
    const result = await work();
    [Date.now, timers.setTimeout, Waiting.prototype.sleep] = real;
    return result;
  }

  public call(args: string[], input?: string): CommandResult {
    const verb = args.includes('--dry-run=server') ? 'dry run' : args.find((word) => !word.startsWith('-'))!;
    this.calls.push(verb);
    const call = `${verb} ${this.calls.filter((one) => one === verb).length}`;
    this.isKilled ||= this.faults.kill === `before ${call}`;
    if (this.faults.losesRead && verb === 'get' && this.calls.includes('apply')) {
      this.faults = { kill: this.faults.kill };
      return failure('Unable to connect to the server: EOF');
    }
    const result = this.isKilled ? DEAD : this.cluster.kubectl(args, input);
    this.isKilled ||= this.faults.kill === `after ${call}`;
    this.meanwhile?.(call);
    return result;
  }

  public async kubectl(verb: string, objects: KubeObject[]): Promise<void> {
    this.cluster.kubectl([verb], objects.map((object) => JSON.stringify(object)).join('\n'));
  }

  public async objects(): Promise<KubeObject[]> {
    return [...this.cluster.objects.values()];
  }
}
