import { existsSync } from 'fs';
import { basename, dirname, join, relative, resolve } from 'path';
import { KubeObject, commandLine, podTemplateOf } from '../../../analysis/objects';
import { Manifests, readManifests } from '../../manifests';
import { InputError, Invocation } from '../../terminal';
import { Synthesis, SynthesisError, Variables, synthesize, variablesIn } from './synthesis';
import { DEVELOPMENT, PREVIEW, Target, Targets } from './targets';

/** How a project runs its own copy of the command. */
export const NPX = ['npx', '--no-install', 'cdk8s-patterns'];
/** The folders into which the project of `init` writes a stage. */
export const USUAL_STAGES = [DEVELOPMENT, 'staging', 'production', PREVIEW];

/** A stage of a project. */
export class ProjectStage {
  /** Returns the stage of `--stage`. */
  public static named(invocation: Invocation): ProjectStage | undefined {
    const { stage, project } = invocation.options;
    if (stage !== undefined && !/^\w[\w-]*$/.test(stage)) {
      throw new InputError(`--stage must be the name of a stage, got '${stage}': use one such as production`);
    }
    if (stage === undefined && project !== undefined) {
      throw new InputError('--project has no effect without --stage: add that, or leave it out');
    }
    if (stage === undefined) {
      return undefined;
    }
    const targets = project === undefined ? Targets.around('.') : new Targets(resolve(project));
    return new ProjectStage(stage, targets ?? new Targets(resolve('.')), invocation, true);
  }

  private readonly syntheses = new Map<string, Promise<Synthesis>>();
  private readonly shown = new Set<string>();

  /** `isNamed`: whether the user has named it. Otherwise it follows from the namespace or the manifests. */
  constructor(
    public readonly name: string, public readonly targets: Targets, private readonly invocation: Invocation,
    public readonly isNamed: boolean,
  ) {}

  public get target(): Target | undefined {
    return this.targets.all.get(this.name);
  }

  /** Where `npm run synth` writes its manifests, from the current folder. */
  public get path(): string {
    return relative('.', join(this.targets.folder, 'dist', this.name));
  }

  /** The variables of this call. The namespace of a preview can also be given as an option. */
  public get variables(): Variables {
    const { namespace } = this.invocation.options;
    const given = variablesIn({ ...process.env, ...this.name === PREVIEW && namespace && { NAMESPACE: namespace } });
    // an empty one is the result of a failed step, and no wish for a default
    const [name, value] = Object.entries(given).find(([, one]) => one.trim() === '') ?? [];
    if (name !== undefined) {
      throw new InputError(`the variable ${name} must have a value, got '${value}': set it, or unset it`);
    }
    return given;
  }

  /** Returns a command for this stage, as the user types it in the current folder. */
  public command(...words: string[]): string {
    const script = relative('.', join(this.targets.folder, 'bin', this.name));
    const { project, kubeconfig } = this.invocation.options;
    const program = existsSync(script) && process.platform !== 'win32'
      ? [script.includes('/') ? script : `./${script}`]
      : [...NPX, '--stage', this.name, ...project === undefined ? [] : ['--project', project]];
    return commandLine(...program, ...kubeconfig === undefined ? [] : [`--kubeconfig=${kubeconfig}`], ...words);
  }

  /** Starts the synthesis, which then runs beside other work. */
  public prepare(): void {
    this.started(this.variables).catch(() => {});
  }

  /** Runs the program, or a copy of it in another folder, and shows its warnings. */
  public async synthesize(variables = this.variables, folder = this.targets.folder): Promise<Synthesis> {
    const synthesis = await this.result(this.started(variables, folder));
    this.show(synthesis.output);
    return synthesis;
  }

  /** Returns the namespace that the program gives this stage, if it names one. */
  public async declaredNamespace(): Promise<string | undefined> {
    return mainNamespaceOf((await this.result(this.started(this.variables))).manifests.objects);
  }

  /** Shows each line once. */
  public show(lines: string[]): void {
    lines.filter((line) => !this.shown.has(line)).forEach((line) => this.invocation.warn(line));
    lines.forEach((line) => this.shown.add(line));
  }

  private started(variables: Variables, folder = this.targets.folder): Promise<Synthesis> {
    const key = JSON.stringify([variables, folder]);
    const synthesis = this.syntheses.get(key) ?? synthesize(folder, this.name, variables, this.path);
    this.syntheses.set(key, synthesis);
    return synthesis;
  }

  private result(synthesis: Promise<Synthesis>): Promise<Synthesis> {
    return synthesis.catch((error) => {
      this.show(error instanceof SynthesisError ? error.output : []);
      throw error;
    });
  }
}

/** Returns the manifests of the sources. Without any, these are those of `--stage`, or else those in `dist`. */
export async function manifestsOf(invocation: Invocation, sources = invocation.args): Promise<Manifests[]> {
  const stage = sources.length === 0 ? ProjectStage.named(invocation) : undefined;
  return stage ? [(await stage.synthesize()).manifests]
    : (sources.length > 0 ? sources : ['dist']).map((source) => readManifests(source, invocation.warn));
}

/** Returns the stages in whose folders manifests are. */
export function stagesIn(manifests: Manifests[], targets?: Targets): string[] {
  const files = manifests.flatMap(({ origins }) => [...origins.values()].map(({ file }) => file));
  const folders = new Set(files.map((file) => basename(dirname(file))));
  return [...new Set([...USUAL_STAGES, ...targets?.all.keys() ?? []])].filter((stage) => folders.has(stage));
}

/** Returns the namespace of most workloads, or else of most objects. A stage may have further objects in others. */
export function mainNamespaceOf(objects: KubeObject[]): string | undefined {
  const workloads = objects.filter(podTemplateOf);
  const namespaces = (workloads.length > 0 ? workloads : objects).map(({ metadata }) => metadata.namespace);
  return [...Map.groupBy(namespaces.sort(), String).values()].sort((a, b) => b.length - a.length)[0]?.[0];
}
