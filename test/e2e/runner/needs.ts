import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT, Run } from './plan';

type Variables = Record<string, string>;

/** Calls .ci/provide, once for each need. */
export class Needs {
  /** The variables of each need, or undefined if it can't be provided. */
  private readonly provided = new Map<string, Variables | undefined>();

  /** `folder` is temporary. */
  constructor(private readonly folder: string) {}

  /** Returns whether the run has all that it needs, and prints why not. */
  provide({ name, needs }: Run): boolean {
    const missing = needs.find((need) => !this.once(need));
    if (missing) console.log(`${name} is left out, because ".ci/provide ${missing}" has failed`);
    return !missing;
  }

  /** Of the needs that have been provided. */
  variablesOf(runs: Run[]): Variables {
    return Object.assign({}, ...runs.flatMap(({ needs }) => needs).map((need) => this.provided.get(need)));
  }

  private once(need: string): Variables | undefined {
    if (!this.provided.has(need)) {
      // several needs have an image in common, which the nodes get once
      const env = { LOADED_IMAGES: join(this.folder, 'loaded-images'), ...process.env };
      const { status, stdout } = spawnSync(join(ROOT, '.ci/provide'), [need],
        { env, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
      const variables = Object.fromEntries([...stdout.matchAll(/^(\w+)=(.*)$/gm)].map((match) => match.slice(1)));
      this.provided.set(need, status === 0 ? variables : undefined);
    }
    return this.provided.get(need);
  }
}
