import { Check, quote } from '../../core';

/** Options of files from a string or from the local disk. */
export interface FileOptions {
  /**
   * Whether the files are executable (mode 0555). Set it if you synthesise on Windows, whose files have no such mode.
   *
   * @default - as on the local disk. In a `OneOffJob` or a `Migration`, only if `command` starts one of the files
   */
  readonly executable?: boolean;

  /**
   * The file mode in octal, such as `0o640`. Files belong to root and to the pod's `fsGroup`, which can always read them.
   *
   * @default - mode 0644, or 0555 for executable files
   */
  readonly mode?: number;

  /**
   * Whether Flux may replace `${VAR}` (`postBuild.substitute`), which empties the variables of scripts. `false` sets the annotation
   * `kustomize.toolkit.fluxcd.io/substitute: disabled` on the ConfigMap, so it applies to all `files` of the container.
   *
   * @default true
   */
  readonly fluxSubstitution?: boolean;
}

/** Options of a file from a Secret. */
export interface SecretFileOptions {
  /**
   * The file mode in octal, such as `0o640`. Files belong to root and to the pod's `fsGroup`, which can always read them.
   *
   * @default - mode 0440
   */
  readonly mode?: number;
}

/** Options of a directory from a Secret. */
export interface SecretFolderOptions extends SecretFileOptions {
  /**
   * Whether the pod starts although the Secret or some of its keys don't exist.
   *
   * @default false
   */
  readonly optional?: boolean;
}

/** The mode of executable files. */
export const EXECUTABLE = 0o555;
const ALL_PERMISSIONS = 0o777;
const GROUP_READ = 0o040;
/** Common modes without their `0o`. As decimal numbers they are valid too, but are other modes. */
const DECIMAL_MISTAKES = [400, 440, 444, 500];

/** Checks an optional file mode. */
export function checkMode(check: Check, prop: string, mode: number | undefined): void {
  if (mode === undefined) {
    return;
  }
  check.that(Number.isInteger(mode) && mode > 0 && mode <= ALL_PERMISSIONS && !DECIMAL_MISTAKES.includes(mode),
    () => `${prop} must be a file mode up to 0o777, got ${quote(mode)}: write it in octal, such as 0o440`);
  if ((mode & GROUP_READ) === 0) {
    check.warn('file-mode-widened',
      `${prop} is 0o${mode.toString(8)}, but Kubernetes makes the files readable for the pod's fsGroup: allow that, or copy them to a Volume.memory() in an init container`);
  }
}

export function checkFileOptions(check: Check, prop: string, given: FileOptions): FileOptions {
  const options = check.props(`${prop}: options`, given, 'FileOptions');
  const { executable, mode, fluxSubstitution } = options;
  check.each(Object.entries({ executable, fluxSubstitution }), ([name, value = false]) => check.boolean(`${prop}: ${name}`, value));
  checkMode(check, `${prop}: mode`, mode);
  check.that(executable === undefined || mode === undefined, `${prop} has executable and mode: leave one of them out`);
  return options;
}

export function checkSecretOptions(
  check: Check, prop: string, given: SecretFolderOptions, struct: 'SecretFileOptions' | 'SecretFolderOptions',
): SecretFolderOptions {
  const { mode, optional = false } = check.props(`${prop}: options`, given, struct);
  checkMode(check, `${prop}: mode`, mode);
  check.boolean(`${prop}: optional`, optional);
  return { mode, optional: optional || undefined };
}
