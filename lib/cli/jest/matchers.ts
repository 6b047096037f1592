import { basename } from 'path';
import type { KubeObject } from '../../analysis/objects';
import { SEVERITIES, acknowledge, allowanceProblem, analyzeUpdate, failures } from '../../analysis/updates';
import { findingLines, readManifests } from '..';
import { ManifestSource, objectsOf } from './manifest-source';
import { withProgramDigests } from './program-digests';
import { SnapshotContext, compareWithFile } from './snapshot-file';

const OPTIONS = ['allow', 'failOn', 'namespace', 'serverSide'];

/** The options of `toBeSafeUpdateOf`, which are those of `cdk8s-patterns diff`. */
export interface SafeUpdateOptions {
  /** The accepted findings, as `RULE` or `RULE:KIND/NAME`. */
  readonly allow?: string[];
  /** The lowest severity that fails. Defaults to `error`. */
  readonly failOn?: 'error' | 'warning' | 'note';
  /** The namespace of objects without one. */
  readonly namespace?: string;
  /** Whether the manifests are applied server-side. */
  readonly serverSide?: boolean;
}

declare global {
  // eslint-disable-next-line @typescript-eslint/no-namespace -- jest declares its matchers in this namespace
  namespace jest {
    interface Matchers<R> {
      /** Checks that Kubernetes accepts the manifests over the previous manifests, without a loss of data, a quorum or clients. */
      toBeSafeUpdateOf(previous: ManifestSource, options?: SafeUpdateOptions): R;
      /** Compares the manifests with a snapshot in a YAML file, which `jest -u` updates. */
      toMatchManifests(file: string): R;
    }
  }
}

/** The matchers for `expect.extend()`. */
export const matchers = {
  toBeSafeUpdateOf(received: ManifestSource, previous: ManifestSource, options: SafeUpdateOptions = {}): { pass: boolean; message: () => string } {
    const { allow = [], failOn = 'error', ...apply } = checked(options);
    const { findings } = analyzeUpdate(previousObjects(previous, received), objectsOf(received, 'the received value'), apply);
    const failed = failures(acknowledge(findings, allow), failOn);
    return {
      pass: failed.length === 0,
      message: () => failed.length === 0
        ? `expected an unsafe update, but no finding has the severity ${failOn} or higher`
        : ['expected a safe update, but found:', '', ...findingLines(failed)].join('\n'),
    };
  },

  toMatchManifests(received: ManifestSource, file: string): { pass: boolean; message: () => string } {
    // jest's own type for `this` lacks the state of snapshots
    const difference = compareWithFile(this as unknown as SnapshotContext, withProgramDigests(received), file);
    return { pass: difference === undefined, message: () => difference ?? '' };
  },
};

/** Throws, so that invalid options fail with `.not` too. */
function checked(options: SafeUpdateOptions): SafeUpdateOptions {
  const { allow = [], failOn = 'error' } = options;
  const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
  if (unknown) {
    throw new Error(`unknown option '${unknown}': use ${OPTIONS.join(', ')}`);
  }
  if (!SEVERITIES.includes(failOn)) {
    throw new Error(`failOn must be one of ${SEVERITIES.join(', ')}, got '${failOn}'`);
  }
  const problem = Array.isArray(allow) ? allow.map(allowanceProblem).find(Boolean) : `must be a list, got '${allow}'`;
  if (problem) {
    throw new Error(`allow ${problem}`);
  }
  return options;
}

/** A single chart is compared with its own file, if a folder has that among others. */
function previousObjects(previous: ManifestSource, received: any): KubeObject[] {
  if (typeof previous !== 'string' || previous.includes('\n') || !Array.isArray(received?.apiObjects)) {
    return objectsOf(previous, 'the previous value');
  }
  const { objects, origins } = readManifests(previous, console.warn);
  const own = objects.filter((object) => basename(origins.get(object)!.file).replace(/^\d{4}-/, '') === `${received.node.id}.k8s.yaml`);
  return own.length > 0 ? own : objects;
}
