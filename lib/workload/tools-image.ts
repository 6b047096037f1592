import { Size } from 'cdk8s';
import type { Construct } from 'constructs';
import { PYTHON_IMAGE } from '../analysis/objects';
import { Defaults } from '../core';

/** The image for the library's Python programs: the Job that generates Secrets, and the controller of an engine. */
export interface ToolsImage {
  /** The image, with a tag or a digest. */
  readonly image: string;

  /** The user id of the programs, unless `PatternDefaults` sets one. They write only to /tmp and /dev/shm. */
  readonly user: number;

  /**
   * The command that runs a Python file: `['python3']`, or `['mysqlsh', '--no-defaults', '--py', '-f']`. Requires Python 3.9 or newer with its
   * standard library.
   *
   * @default ['python3']
   */
  readonly interpreter?: string[];

  /**
   * The memory that a program needs in this interpreter. It replaces smaller defaults of the controller and the Jobs, also from `PatternDefaults`.
   *
   * @default Size.mebibytes(32)
   */
  readonly memory?: Size;
}

/** Python needs 10 MiB, and about twice as much with the programs and a client. */
export const MIN_TOOL_MEMORY = Size.mebibytes(32);

/** The official Python image, with a user id that images and nodes don't use. */
export const PYTHON: Required<ToolsImage> = {
  image: PYTHON_IMAGE, user: 10001, interpreter: ['python3'], memory: MIN_TOOL_MEMORY,
};

/** Part of the pod template of a `OneOffJob`, which would run again with another. It must never change. */
const ONE_OFF_PYTHON = 'docker.io/library/python:3.13.18-alpine3.24';

/** Returns the Python image of a construct: `toolsImage` of `PatternDefaults`, or else `image`. */
export function pythonOf(scope: Construct, image = PYTHON.image): Required<ToolsImage> {
  const { toolsImage = image } = Defaults.of(scope).each<{ toolsImage?: string }>('toolsImage');
  return { ...PYTHON, image: toolsImage };
}

/** Returns the Python image of a Job that would run again with another one. */
export function fixedPythonImage(scope: Construct): string {
  return pythonOf(scope, ONE_OFF_PYTHON).image;
}
