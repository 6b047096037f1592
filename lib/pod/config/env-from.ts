import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, copyOf } from '../../core';
import { AppSecret, useSecret } from './app-secret';

/** Options of an `EnvFrom`. */
export interface EnvFromOptions {
  /**
   * A prefix for the name of each variable.
   *
   * @default - none
   */
  readonly prefix?: string;

  /**
   * Whether the container starts although the Secret or ConfigMap doesn't exist.
   *
   * @default false
   */
  readonly optional?: boolean;
}

/** One environment variable for each key of a Secret or ConfigMap (`envFrom`). Running containers keep the values that they started with. */
export class EnvFrom {
  /** All keys of an existing ConfigMap in the same namespace (`configMapRef`). */
  public static configMap(name: string, options: EnvFromOptions = {}): EnvFrom {
    return new EnvFrom('configMapRef', copyOf(options), (scope, prop) => {
      new Check(scope).objectName(`${prop}: the ConfigMap's name`, name);
      return name;
    });
  }

  /** All keys that a Secret has in the cluster, declared or not (`secretRef`). */
  public static secret(secret: AppSecret, options: EnvFromOptions = {}): EnvFrom {
    return new EnvFrom('secretRef', copyOf(options), (scope, prop) => {
      useSecret(scope, prop, secret);
      return secret.name;
    });
  }

  private constructor(
    private readonly field: 'configMapRef' | 'secretRef',
    private readonly options: EnvFromOptions,
    private readonly resolveName: (scope: Construct, prop: string) => string,
  ) {}

  /**
   * @internal
   */
  public _render(scope: Construct, prop: string): k8s.EnvFromSource {
    const check = new Check(scope);
    const { prefix, optional = false } = check.props(`${prop}: options`, this.options, 'EnvFromOptions');
    check.boolean(`${prop}: optional`, optional);
    if (prefix !== undefined) {
      check.string(`${prop}: prefix`, prefix);
      check.variableName(`${prop}: prefix`, prefix);
    }
    return { prefix, [this.field]: { name: this.resolveName(scope, prop), optional: optional || undefined } };
  }
}

/** Checks and renders the prop `envFrom` of a container. */
export function renderEnvFrom(scope: Construct, prop: string, sources: EnvFrom[] = []): k8s.EnvFromSource[] {
  const check = new Check(scope);
  check.list(prop, sources, (item, source) => check.instance(item, source, EnvFrom, 'EnvFrom.secret() or EnvFrom.configMap()'));
  return check.each([...sources.entries()], ([i, source]) => source._render(scope, `${prop}[${i}]`));
}
