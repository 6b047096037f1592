import { existsSync, mkdtempSync, readFileSync, rmSync } from 'fs';
import { tmpdir } from 'os';
import { delimiter, dirname, join, relative } from 'path';
import { Manifests, localFiles, parseManifests } from '../../manifests';
import { runScript } from '../../system';
import { InputError } from '../../terminal';

/** The variables that the project of `init` reads beside `STAGE`, and that no commit has. */
export const VARIABLES = ['IMAGE', 'NAMESPACE', 'HOST'] as const;

export type Variables = { readonly [name in typeof VARIABLES[number]]?: string };

/** One run of a project's program. */
export interface Synthesis {
  readonly manifests: Manifests;
  readonly variables: Variables;
  /** What the program has printed, such as its warnings. */
  readonly output: string[];
}

/** The program has failed. The message is followed by what it has printed. */
export class SynthesisError extends InputError {
  constructor(message: string, public readonly output: string[]) {
    super(message);
  }
}

/** Returns those of VARIABLES that are set. */
export function variablesIn(all: { readonly [name: string]: string | undefined }): Variables {
  return Object.fromEntries(VARIABLES.filter((name) => all[name] !== undefined).map((name) => [name, all[name]]));
}

/**
 * Runs the script `synth` of the project in `folder`, and returns the manifests as if they were in `path`.
 * They are written to a temporary folder, so that two commands can run at once, and no old file is read.
 */
export async function synthesize(
  folder: string, stage: string, variables: Variables, path: string,
): Promise<Synthesis> {
  const script = scriptIn(folder);
  const outdir = mkdtempSync(join(tmpdir(), 'synth-'));
  // Windows calls it Path
  const search = Object.keys(process.env).find((name) => name.toUpperCase() === 'PATH') ?? 'PATH';
  const env = {
    ...process.env,
    ...Object.fromEntries(VARIABLES.map((name) => [name, variables[name]])),
    STAGE: stage,
    CDK8S_OUTDIR: outdir,
    [search]: [...programFolders(folder), process.env[search]].join(delimiter),
  };
  try {
    const { code, output } = await runScript(script, folder, env);
    const written = join(outdir, stage);
    if (code !== 0) {
      throw new SynthesisError(`the synthesis of ${stage} has failed`, output);
    }
    const files = (existsSync(written) ? localFiles(written) : [])
      .map((file) => ({ ...file, path: join(path, relative(written, file.path)) }));
    const manifests = parseManifests(files, (line) => output.push(line));
    if (manifests.objects.length === 0) {
      throw new SynthesisError(`'${script}' has written no manifests of ${stage}: the program must write the stage `
        + 'that STAGE names to $CDK8S_OUTDIR/$STAGE, as that of init does', output);
    }
    return { manifests, variables, output };
  } finally {
    rmSync(outdir, { recursive: true, force: true });
  }
}

/** Those in which `npm run` looks. A workspace has its packages further up. */
function programFolders(folder: string): string[] {
  return [join(folder, 'node_modules', '.bin'), ...dirname(folder) === folder ? [] : programFolders(dirname(folder))];
}

function scriptIn(folder: string): string {
  const file = join(folder, 'package.json');
  const script = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8').trim()).scripts?.synth : undefined;
  if (script === undefined) {
    throw new InputError(`a stage needs the script synth in ${file}: run the command in the project's folder, `
      + 'or add "synth": "cdk8s-patterns synth"');
  }
  return script;
}
