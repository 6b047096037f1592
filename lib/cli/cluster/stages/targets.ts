import { existsSync, readFileSync, writeFileSync } from 'fs';
import { dirname, join, resolve } from 'path';
import { isMap } from '../../../analysis/objects';
import { InputError } from '../../terminal';
import type { Identity } from './identity';

/** The file that a team commits. */
export const TARGETS_FILE = 'stage-targets.json';
/** The file of one checkout, which git ignores. */
export const PERSONAL_FILE = 'stage-targets.local.json';
/** The stage that each person runs on a cluster of their own. */
export const DEVELOPMENT = 'development';
/** The stage that has a namespace for each pull request. */
export const PREVIEW = 'preview';

/** Where a stage runs. The format 3082c263 has no identity. */
export interface Target extends Identity {
  /** It is missing for previews. */
  readonly namespace?: string;
  /** The addresses of one cluster's API server. Colleagues have other names for its context. */
  readonly servers: string[];
  /** In the personal file: the context, which keeps its name when a local cluster is recreated at another port. */
  readonly context?: string;
  /** For development: whether the user has accepted the cluster of another stage. */
  readonly sharesCluster?: boolean;
}

/** The recorded targets of a project's stages. */
export class Targets {
  /** Returns those of the nearest project around a path, if there is one. */
  public static around(path: string): Targets | undefined {
    const folder = resolve(path);
    if ([TARGETS_FILE, PERSONAL_FILE, 'cdk8s.yaml'].some((file) => existsSync(join(folder, file)))) {
      return new Targets(folder);
    }
    return dirname(folder) === folder ? undefined : Targets.around(dirname(folder));
  }

  /** `folder`: that of the project. */
  constructor(public readonly folder: string) {}

  /** Whether the project records its targets. Otherwise only `--stage` selects a stage. */
  public get exist(): boolean {
    return [TARGETS_FILE, PERSONAL_FILE].some((file) => existsSync(join(this.folder, file)));
  }

  /** The target of each stage that has one. */
  public get all(): Map<string, Target> {
    return new Map([TARGETS_FILE, PERSONAL_FILE]
      .flatMap((file) => Object.entries(this.read(file)).filter(([stage]) => fileOf(stage) === file)));
  }

  /** Returns the context that the user of this checkout has chosen for a stage. */
  public contextOf(stage: string): string | undefined {
    return this.read(PERSONAL_FILE)[stage]?.context;
  }

  public record(stage: string, target: Target, file = fileOf(stage)): void {
    writeFileSync(join(this.folder, file), `${JSON.stringify({ ...this.read(file), [stage]: target }, null, 2)}\n`);
  }

  private read(file: string): { [stage: string]: Target } {
    const path = join(this.folder, file);
    const targets = existsSync(path) ? parsed(readFileSync(path, 'utf8')) : {};
    if (!isMap(targets) || !Object.values(targets).every(isTarget)) {
      throw new InputError(`${path} must be JSON with a list of servers for each stage, and no empty name: `
        + 'correct it, or restore it');
    }
    return targets as { [stage: string]: Target };
  }
}

/** Returns the name of the file with the target of a stage. */
export const fileOf = (stage: string): string => stage === DEVELOPMENT ? PERSONAL_FILE : TARGETS_FILE;

function parsed(text: string): unknown {
  try {
    // editors on Windows write a byte order mark
    return JSON.parse(text.trim());
  } catch {
    return undefined;
  }
}

function isTarget(value: unknown): boolean {
  const { servers, namespace, clusterId, namespaceId } = Object(value);
  return Array.isArray(servers) && servers.length > 0 && [namespace, clusterId, namespaceId, ...servers]
    .every((one) => one === undefined || (typeof one === 'string' && one !== ''));
}
