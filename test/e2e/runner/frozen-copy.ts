import { spawnSync } from 'node:child_process';
import { closeSync, cpSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { discardNamespaces, list, resetNamespaces } from '../helpers/cluster';
import { clusterHas, tellCluster } from '../helpers/cluster-program';
import { uncordon } from '../helpers/faults';
import { readPauses } from '../helpers/pause-log';
import { removePolicy } from '../helpers/policy';
import { discardApp } from '../helpers/shared-app';
import { copyCheckout } from './copy-checkout';
import { Needs } from './needs';
import { ROOT, Run, variablesOf } from './plan';
import { MEASUREMENTS, contradictions, publishedPauses } from './published-pauses';
import { Outcome, outcomeOf } from './record';

const LOGS = join(ROOT, 'dist/e2e');
const MAX_FILE_SECONDS = 3600;
/** Rates that a machine with two cores reaches. */
const DEFAULTS = { E2E_PER_SECOND: '50', E2E_MAX_REQUESTS: '20', E2E_BUSY: '0', E2E_STORE_OUTAGE_SECONDS: '60', E2E_HISTORIES: LOGS };

export const logOf = ({ name }: Run): string => join(LOGS, `${name.replace(/[ /]/g, '_')}.log`);

/** Copies the log to a name that no repetition overwrites, and returns that. */
export function keepLog(run: Run): string {
  const kept = logOf(run).replace(/log$/, `failed-${Date.now()}.log`);
  cpSync(logOf(run), kept);
  return kept;
}

/** Runs files on the cluster from a copy of the checkout, so that the checkout can change during a round. */
export class FrozenCopy {
  static async of(files: Iterable<string>): Promise<FrozenCopy> {
    const nodes = (await list('nodes')).filter(({ spec }) => !spec.unschedulable).map(({ metadata }) => metadata.name);
    const folder = copyCheckout(ROOT, files);
    mkdirSync(LOGS, { recursive: true });
    return new FrozenCopy(folder, nodes, new Needs(folder, folder));
  }

  private readonly hasStandIns = clusterHas('stand-ins');
  /** The target whose app is running. */
  private app?: string;
  /** The last run, if it has failed. The repair can fail or take long, so it waits until the result is recorded. */
  private unrepaired?: Run;

  private constructor(readonly folder: string, private readonly nodes: string[], readonly needs: Needs) {}

  async prepare(run: Run): Promise<boolean> {
    await this.repairCluster();
    if (!this.needs.provide(run)) return false;
    if (run.setUp) {
      // such a file creates its own namespaces
      this.app = undefined;
      await discardNamespaces();
    } else if (this.app !== run.target) {
      this.app = undefined;
      await resetNamespaces();
      await discardApp();
    }
    return true;
  }

  async execute(run: Run): Promise<Outcome> {
    const E2E_PAUSE_LOG = join(this.folder, 'pauses.jsonl');
    // with a kept app, 01 would check no start, and a file would leave its changes to the next one
    const { E2E_KEEP: _, ...inherited } = process.env;
    const env = { ...DEFAULTS, ...this.needs.variablesOf([run]), ...inherited, ...variablesOf([run]), E2E: 'suite', E2E_PAUSE_LOG };
    const [report, log] = [join(this.folder, 'report.json'), openSync(logOf(run), 'w')];
    for (const file of [report, E2E_PAUSE_LOG]) rmSync(file, { force: true });
    spawnSync('node_modules/.bin/jest', ['--config=test/e2e/jest.config.js', '--forceExit', '--json', `--outputFile=${report}`],
      { cwd: this.folder, env, stdio: ['ignore', log, log], timeout: MAX_FILE_SECONDS * 1000 });
    closeSync(log);
    const json = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')) : undefined;
    const outcome = outcomeOf(json, readFileSync(logOf(run), 'utf8'));
    this.app = !run.setUp && !outcome.failed.length ? run.target : undefined;
    if (outcome.failed.length) this.unrepaired = run;
    const pauses = readPauses(E2E_PAUSE_LOG);
    // the published pauses are those of the stand-ins and their network
    if (!this.hasStandIns) return { ...outcome, pauses, publicImages: true };
    if (outcome.failed.length || outcome.skipped.length) return { ...outcome, pauses };
    const published = publishedPauses(readFileSync(join(this.folder, MEASUREMENTS), 'utf8'));
    return { ...outcome, pauses, failed: contradictions(published, run, pauses) };
  }

  async close(): Promise<void> {
    rmSync(this.folder, { recursive: true });
    await this.repairCluster();
    await discardNamespaces();
  }

  /** Undoes what a scenario that failed or was stopped can leave outside of its namespaces. */
  private async repairCluster(): Promise<void> {
    if (!this.unrepaired) return;
    const { needs } = this.unrepaired;
    this.unrepaired = undefined;
    // a command may fail if there is nothing to undo
    const undo: typeof tellCluster = (...command) => tellCluster(...command).catch(() => '');
    if (needs.includes('api-server')) await undo('start-api-server');
    for (const node of this.nodes) {
      if (needs.includes('kubelet')) await undo('start-kubelet', node);
      await undo('heal', node);
      await uncordon(node);
    }
    await removePolicy();
  }
}
