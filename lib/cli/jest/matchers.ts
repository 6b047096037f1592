import { basename } from 'path';
import type { KubeObject } from '../../analysis/objects';
import { SEVERITIES, acknowledge, allowanceProblem, analyzeUpdate, failures } from '../../analysis/updates';
import { findingLines, parseManifests, readManifests } from '..';

const OPTIONS = ['allow', 'failOn', 'namespace', 'serverSide'];

/** A cdk8s `App` or `Chart`, a list of objects, YAML with several lines, a file, a folder, or `REVISION:PATH` in git. */
export type ManifestSource = string | readonly object[] | { toJson(): unknown } | { synthYaml(): string };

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

/** Returns the objects of a source. `name`: what it is called in error messages. */
export function objectsOf(source: any, name: string): KubeObject[] {
  if (typeof source === 'string' && !source.includes('\n')) {
    return readManifests(source, console.warn).objects;
  }
  const rendered = source?.synthYaml?.() ?? source?.toJson?.() ?? source;
  if (typeof rendered !== 'string' && !Array.isArray(rendered)) {
    throw new Error(`${name} must be an App, a Chart, a list of objects, YAML or a path`);
  }
  const text = typeof rendered === 'string' ? rendered : rendered.map((object) => JSON.stringify(object)).join('\n');
  return parseManifests([{ path: name, content: Buffer.from(text), inFolder: false }], console.warn).objects;
}
