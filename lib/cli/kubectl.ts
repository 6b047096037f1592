import { CommandOption, InputError } from './command';
import { outputOf } from './program';

/** The options of commands that use a cluster. */
export const KUBECTL_OPTIONS: { [name: string]: CommandOption } = {
  context: { value: 'NAME', description: 'The kubeconfig context, instead of the current context' },
  kubeconfig: { value: 'FILE', description: 'The kubeconfig file, instead of $KUBECONFIG' },
};

/** The user's kubectl, or the program that `KUBECTL` names. */
export class Kubectl {
  public readonly program = process.env.KUBECTL || 'kubectl';
  /** The arguments that select the cluster. */
  public readonly flags: string[];

  constructor(options: { readonly [name: string]: any }) {
    this.flags = Object.keys(KUBECTL_OPTIONS).filter((name) => options[name]).map((name) => `--${name}=${options[name]}`);
  }

  /** Returns the standard output, or throws an `InputError` with the message of kubectl. */
  public run(args: string[], input?: string, harmless?: RegExp): string {
    return outputOf(this.program, [...this.flags, ...args], input, harmless).toString();
  }

  /** Returns the namespace of the context. */
  public defaultNamespace(): string {
    return this.run(['config', 'view', '--minify', '--output=jsonpath={.contexts[0].context.namespace}']).trim() || 'default';
  }
}

/** Returns the context that the options select, with its API server and its namespace. */
export function currentContext(options: { readonly [name: string]: any }): { context: string; server: string; namespace: string } {
  const config = new Kubectl(options).run(['config', 'view', '--minify', '--output=json'], '', /current-context must exist/);
  if (config === '') {
    throw new InputError('kubectl has no current context: select a cluster with --context, --kubeconfig or KUBECONFIG');
  }
  const { contexts: [{ name, context }], clusters } = JSON.parse(config);
  return { context: name, server: clusters?.[0].cluster.server, namespace: context.namespace || 'default' };
}
