import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { Run } from './plan';

type Variables = Record<string, string>;

/** The exit code of .ci/provide for a need that this cluster can never have. */
const UNSUPPORTED = 3;

/** Calls .ci/provide, once for each need. */
export class Needs {
  /** The needs that the cluster supports, and whose installation has failed. */
  readonly failed: string[] = [];

  /** The variables of each need, or undefined if it can't be provided. */
  private readonly provided = new Map<string, Variables | undefined>();

  /** The needs are built from `checkout`, and `folder` is temporary. */
  constructor(private readonly checkout: string, private readonly folder: string) {}

  /** Returns whether the run has all that it needs, and prints why not. */
  provide({ name, needs }: Run): boolean {
    const missing = needs.find((need) => !this.once(need));
    if (!missing) return true;
    const reason = this.failed.includes(missing) ? 'has failed' : 'isn\'t supported here';
    console.log(`${name} is left out, because ".ci/provide ${missing}" ${reason}`);
    return false;
  }

  /** Of the needs that have been provided. */
  variablesOf(runs: Run[]): Variables {
    return Object.assign({}, ...runs.flatMap(({ needs }) => needs).map((need) => this.provided.get(need)));
  }

  private once(need: string): Variables | undefined {
    if (!this.provided.has(need)) {
      // several needs have an image in common, which the nodes get once
      const env = { LOADED_IMAGES: join(this.folder, 'loaded-images'), ...process.env };
      const { status, stdout } = spawnSync(join(this.checkout, '.ci/provide'), [need],
        { env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
      const variables = Object.fromEntries([...stdout.matchAll(/^(\w+)=(.*)$/gm)].map((match) => match.slice(1)));
      this.provided.set(need, status === 0 ? variables : undefined);
      if (status !== 0 && status !== UNSUPPORTED) this.failed.push(need);
    }
    return this.provided.get(need);
  }
}
