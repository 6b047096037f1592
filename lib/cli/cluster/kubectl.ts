import { ChildProcess, StdioOptions, spawn, spawnSync } from 'child_process';
import { once } from 'events';
import { existsSync, readFileSync } from 'fs';
import { constants } from 'os';
import { listed } from '../../analysis/updates';
import { RunOptions, SIGNALS, run } from '../system';
import { CommandOption, InputError } from '../terminal';
import { ApiProxy } from './api/proxy';
import { messagesIn } from './kubectl-messages';
import { withoutPreferences } from './kuberc';
import { RequestError } from './request-error';

const NO_CONTEXT = /current-context must exist/;
const NAMESPACE_OF_POD = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

/** The options that are passed on to kubectl. */
export const KUBECTL_OPTIONS: { [name: string]: CommandOption } = {
  context: { value: 'NAME', description: 'The kubeconfig context, instead of the current context' },
  kubeconfig: { value: 'FILE', description: 'The kubeconfig file, instead of $KUBECONFIG' },
};

/** Options of one call. */
export interface CallOptions extends RunOptions {
  /** The errors that don't fail the call. */
  readonly harmless?: RegExp;
  readonly showsWarnings?: boolean;
}

/**
 * The user's kubectl, or the program that `KUBECTL` names. All commands call it through this class.
 *
 * Time limits end the process. With `--request-timeout`, kubectl would ignore the ServiceAccount of its pod.
 */
export class Kubectl {
  private readonly program = process.env.KUBECTL || 'kubectl';
  private readonly env = withoutPreferences();
  private readonly shown = new Set<string>();
  private readonly proxies = new Map<string | undefined, ApiProxy>();
  private current?: string;

  constructor(private options: { readonly [name: string]: any }, private readonly warn: (line: string) => void) {}

  /** The arguments that select the cluster. */
  public get flags(): string[] {
    return flagsOf(this.options);
  }

  /** The name of the pinned context. In a pod, there is none. */
  public get context(): string | undefined {
    return this.options.context;
  }

  /** Returns the standard output, or throws an `InputError` with the errors of kubectl. */
  public async run(args: string[], options: CallOptions = {}): Promise<string> {
    const { stdout, errors } = await this.attempt(args, options);
    const fatal = errors.filter((line) => !options.harmless?.test(line));
    if (fatal.length > 0) {
      // a program in a pod ends with its reason
      throw new RequestError(`kubectl ${verbOf(args)} failed: ${verbOf(args) === 'exec' ? fatal.slice(-2).join(' ') : listed(fatal)}`);
    }
    return stdout;
  }

  /** Returns the output and the errors. It shows each message of a credential plugin once, also while the plugin waits. */
  public async attempt(args: string[], { harmless: _, showsWarnings, ...options }: CallOptions = {}): Promise<{ stdout: string; errors: string[] }> {
    const show = (text: string, hasFailed = false): string[] => {
      const { errors, warnings, others } = messagesIn(text, hasFailed);
      this.show(['exec', 'logs'].includes(verbOf(args)) ? [] : [...others, ...showsWarnings ? warnings : []]);
      return errors;
    };
    const { code, stdout, stderr } = await run(this.program, [...this.flags, ...args], { ...options, env: this.env, onPause: show })
      .catch((error) => Promise.reject(error.code === 'ENOENT'
        ? new InputError(`${this.program} was not found: install it, or add its folder to PATH`)
        : new RequestError(`kubectl ${verbOf(args)} failed: ${error.message}`)));
    // a process that was killed has written no error
    const errors = show(stderr, code > 0);
    return { stdout, errors: code !== 0 && errors.length === 0 ? ['no response'] : errors };
  }

  /** Returns the proxy of a context, which starts at the first call. Without a name, it is that of the current one. */
  public proxy(context = this.context): ApiProxy {
    const onMessage = (text: string): void => this.show(messagesIn(text, false).others);
    const command = (): string[] => [this.program, ...flagsOf({ ...this.options, context: context ?? this.current })];
    return this.proxies.getOrInsertComputed(context, () => new ApiProxy({ command, env: this.env, onMessage }));
  }

  /** Lets the proxy of the current context, which may have started before its name was known, serve that name. */
  public nameCurrentContext(name: string | undefined): void {
    this.current = name;
    if (this.proxies.has(undefined) && !this.proxies.has(name)) {
      this.proxies.set(name, this.proxies.get(undefined)!);
    }
  }

  /** Runs kubectl with the streams of this process, and returns its exit code. */
  public attach(args: string[]): number | null {
    return spawnSync(this.program, [...this.flags, ...args], { stdio: 'inherit', env: this.env }).status;
  }

  /** Runs kubectl as the user would, with these arguments alone, and returns the exit code that a shell would show. */
  public async handOver(args: string[]): Promise<number> {
    const child = spawn(this.program, args, { stdio: 'inherit' });
    // a terminal sends Ctrl-C to both, and a script's `kill` only to this process
    const forward = (signal: NodeJS.Signals): boolean => child.kill(signal);
    SIGNALS.forEach((name) => process.on(name, forward));
    try {
      const [code, signal] = await once(child, 'exit');
      return code ?? 128 + constants.signals[signal as NodeJS.Signals];
    } finally {
      SIGNALS.forEach((name) => process.off(name, forward));
    }
  }

  /** Starts kubectl for streams of any size, without a time limit. */
  public start(args: string[], stdio: StdioOptions, detached = false): ChildProcess {
    return spawn(this.program, [...this.flags, ...args], { stdio, env: this.env, detached });
  }

  /** Returns the namespace of the context, or of the pod. */
  public async defaultNamespace(): Promise<string> {
    const namespace = await this.config('jsonpath={.contexts[0].context.namespace}');
    return (namespace ?? namespaceOfPod()) || 'default';
  }

  /** Pins and names the context, so that `use-context` can't redirect a running command. Returns its namespace, if there is a context. */
  public async pin(): Promise<string | undefined> {
    const config = await this.config('json');
    if (config === undefined) {
      const server = process.env.KUBERNETES_SERVICE_HOST;
      this.warn(server ? `using the ServiceAccount of this pod (${server})` : 'using no context');
      return undefined;
    }
    const { contexts: [{ name, context }], clusters } = JSON.parse(config);
    this.options = { ...this.options, context: name };
    this.warn(`using the context '${name}' (${clusters?.[0].cluster.server})`);
    return context.namespace || 'default';
  }

  /** Pins a context that the caller has chosen. That of a pod has no name. */
  public use(context: string | undefined): void {
    this.options = { ...this.options, context };
  }

  private show(lines: string[]): void {
    for (const line of lines.filter((one) => !this.shown.has(one))) {
      this.shown.add(line);
      this.warn(line);
    }
  }

  /** Returns nothing if there is no context. */
  private async config(format: string): Promise<string | undefined> {
    return this.run(['config', 'view', '--minify', `--output=${format}`], { isLocal: true })
      .then((output) => output.trim(), (error) => NO_CONTEXT.test(error.message) ? undefined : Promise.reject(error));
  }
}

function flagsOf(options: { readonly [name: string]: string | undefined }): string[] {
  return Object.keys(KUBECTL_OPTIONS).filter((name) => options[name]).map((name) => `--${name}=${options[name]}`);
}

const verbOf = (args: string[]): string => args.find((word) => !word.startsWith('-'))!;

/** Without a context, kubectl uses the ServiceAccount of the pod that it runs in. */
export function namespaceOfPod(): string {
  const { KUBERNETES_SERVICE_HOST: server, POD_NAMESPACE: given } = process.env;
  if (!server || !(given || existsSync(NAMESPACE_OF_POD))) {
    throw new InputError('kubectl has no current context: select a cluster with --context, --kubeconfig or KUBECONFIG');
  }
  return given || readFileSync(NAMESPACE_OF_POD, 'utf8').trim();
}
