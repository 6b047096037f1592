import { gunzipSync, gzipSync } from 'zlib';
import type { Variables } from '../cluster';

/** These bound the size of the record. */
const MAX = { deploys: 50, images: 100, arguments: 20 };

/** How a deploy has ended. One that is running or was killed is `unfinished`. */
export type Result = 'deployed' | 'rolled back' | 'failed' | 'timed out' | 'stopped' | 'unfinished';

/** Where the manifests of a deploy are from. */
export interface Revision {
  readonly commit: string;
  /** That of the commit, in seconds. */
  readonly time?: number;
  /** Whether tracked files had changes that weren't committed. */
  readonly isModified?: boolean;
  /** Whether the manifests themselves are in the commit. */
  readonly hasManifests?: boolean;
}

/** A run of `deploy` that has taken the lock. It has no manifest, and no value of a pod's variable or a Secret. */
export interface Deploy {
  /** Identifies the run. */
  readonly id: string;
  readonly time: string;
  /** The name by which the API server knows the user. */
  readonly user?: string;
  readonly revision?: Revision;
  readonly charts: string[];
  /** The image of each app. */
  readonly images: [app: string, image: string][];
  /** The paths of the manifests, and the options that decide how they are applied. */
  readonly sources: string[];
  readonly flags: string[];
  /** Those of the synthesis, and the digest of its result, if the command has run it. */
  readonly variables?: Variables;
  readonly digest?: string;
  /** For a rollback: the number of the deploy that it returns to. */
  readonly goal?: number;
  readonly result: Result;
}

/** Where the manifests of a deploy are from, and how they can be made again. */
export type Provenance = Pick<Deploy, 'sources' | 'revision' | 'variables' | 'digest' | 'goal'>;

/** A deploy with its number in a namespace, which counts from 1. */
export interface NumberedDeploy extends Deploy {
  readonly number: number;
}

/** Adds a deploy, or updates it, and drops the oldest. */
export function withDeploy(history: NumberedDeploy[], deploy: Deploy): NumberedDeploy[] {
  const earlier = history.filter(({ id }) => id !== deploy.id);
  const [images, sources] = [deploy.images.slice(0, MAX.images), deploy.sources.slice(0, MAX.arguments)];
  const number = (earlier[earlier.length - 1]?.number ?? 0) + 1;
  return [...earlier, { ...deploy, images, sources, number }].slice(-MAX.deploys);
}

/** Returns the value of the key `history` of the record. */
export function encodedHistory(history: NumberedDeploy[]): string {
  return gzipSync(JSON.stringify(history)).toString('base64');
}

/** A record in the format of e2e04b37 has no history, and one that is damaged must not stop a deploy. */
export function decodedHistory(value = ''): NumberedDeploy[] {
  try {
    const history: NumberedDeploy[] = JSON.parse(gunzipSync(Buffer.from(value, 'base64')).toString());
    return history.filter(({ number, charts, images, sources, flags }) =>
      Number.isInteger(number) && [charts, images, sources, flags].every(Array.isArray));
  } catch {
    return [];
  }
}
