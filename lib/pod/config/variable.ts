import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, copyOf, quantity, quote } from '../../core';
import { AppSecret, useSecret } from './app-secret';
import { escapeReferences } from './expansion';
import type { PlainText } from './plain-text';

/** A field of the pod, from the downward API. @see https://kubernetes.io/docs/concepts/workloads/pods/downward-api/ */
export enum PodField {
  /** The name of the pod. */
  NAME = 'metadata.name',
  /** The namespace of the pod. */
  NAMESPACE = 'metadata.namespace',
  /** The UID of the pod. */
  UID = 'metadata.uid',
  /** The IP address of the pod. */
  IP = 'status.podIP',
  /** The name of its node. */
  NODE = 'spec.nodeName',
  /** The IP address of its node. */
  NODE_IP = 'status.hostIP',
  /** The name of its ServiceAccount. */
  SERVICE_ACCOUNT = 'spec.serviceAccountName',
  /** All IP addresses of the pod, separated by commas. */
  IPS = 'status.podIPs',
  /** All IP addresses of its node, separated by commas. */
  NODE_IPS = 'status.hostIPs',
}

/** A request or limit of the container. Without a limit, the value is the allocatable amount of the node. */
export enum ResourceField {
  /** The memory limit, in bytes. */
  MEMORY_LIMIT = 'limits.memory',
  /** The memory request, in bytes. */
  MEMORY_REQUEST = 'requests.memory',
  /** The CPU limit, in cores. */
  CPU_LIMIT = 'limits.cpu',
  /** The CPU request, in cores. */
  CPU_REQUEST = 'requests.cpu',
  /** The ephemeral-storage limit, in bytes. */
  EPHEMERAL_STORAGE_LIMIT = 'limits.ephemeral-storage',
  /** The ephemeral-storage request, in bytes. */
  EPHEMERAL_STORAGE_REQUEST = 'requests.ephemeral-storage',
}

/** Options of a variable from a key of a Secret or ConfigMap. */
export interface KeyOptions {
  /**
   * Whether the container starts without the variable if the object or its key doesn't exist.
   *
   * @default false
   */
  readonly optional?: boolean;
}

/** The divisors that the API server accepts. */
const CPU_DIVISORS = ['1', '1m'];
const SIZE_DIVISORS = ['1', '1k', '1M', '1G', '1T', '1Ki', '1Mi', '1Gi', '1Ti'];

/** `{user}` in the template of `compose`. */
const PLACEHOLDER = /\{([A-Za-z][A-Za-z0-9]*)\}/g;

/** Returns the variables that a variable refers to, followed by the variable itself. `prop`: its name in error messages. */
type Render = (scope: Construct, prop: string, name: string, plain: PlainText) => k8s.EnvVar[];

/** An environment variable whose value is resolved in the cluster (`valueFrom`). */
export class Variable {
  /** The value of a key of a Secret (`secretKeyRef`). */
  public static secret(secret: AppSecret, key: string, options: KeyOptions = {}): Variable {
    const given = copyOf(options);
    return new Variable((scope, prop, name) => {
      const check = new Check(scope);
      useSecret(scope, prop, secret);
      secret._checkKey(check, prop, key);
      return [{ name, valueFrom: { secretKeyRef: { name: secret.name, key, optional: optionalOf(check, prop, given) } } }];
    });
  }

  /** The value of a key of an existing ConfigMap in the same namespace (`configMapKeyRef`). */
  public static configMap(configMapName: string, key: string, options: KeyOptions = {}): Variable {
    const given = copyOf(options);
    return new Variable((scope, prop, name) => {
      const check = new Check(scope);
      check.objectName(`${prop}: the ConfigMap's name`, configMapName);
      check.dataKey(`${prop}: the key`, key);
      return [{ name, valueFrom: { configMapKeyRef: { name: configMapName, key, optional: optionalOf(check, prop, given) } } }];
    });
  }

  /**
   * A request or limit of the container (`resourceFieldRef`), as for `GOMEMLIMIT` and `GOMAXPROCS`. `divisor` is the unit, such as `1Mi` or `1m`:
   * the value is rounded up to a whole number of it.
   */
  public static resourceField(field: ResourceField, divisor = '1'): Variable {
    return new Variable((scope, prop, name) => {
      const check = new Check(scope);
      check.given(`${prop}: the field`, field, 'use one such as ResourceField.MEMORY_LIMIT');
      check.oneOf(`${prop}: the field`, field, Object.values(ResourceField));
      check.oneOf(`${prop}: the divisor`, divisor, field.endsWith('.cpu') ? CPU_DIVISORS : SIZE_DIVISORS);
      return [{ name, valueFrom: { resourceFieldRef: { resource: field, divisor: quantity(divisor) } } }];
    });
  }

  /** A label of the pod, such as `apps.kubernetes.io/pod-index` for the ordinal of a member. Empty if the pod doesn't have it. */
  public static podLabel(key: string): Variable {
    return new Variable(metadataEntry('labels', key));
  }

  /** An annotation of the pod. Empty if the pod doesn't have it. */
  public static podAnnotation(key: string): Variable {
    return new Variable(metadataEntry('annotations', key));
  }

  /** A field of the pod (`fieldRef`). */
  public static podField(field: PodField): Variable {
    return new Variable((scope, prop, name) => {
      const check = new Check(scope);
      check.given(`${prop}: the field`, field, 'use one such as PodField.IP');
      check.oneOf(`${prop}: the field`, field, Object.values(PodField));
      return [{ name, valueFrom: { fieldRef: { fieldPath: field } } }];
    });
  }

  /**
   * A value that Kubernetes composes when the container starts: `{user}` in the template is replaced with the part of that name. Each part becomes
   * a variable too, `<variable>_<PART>`. Nothing is escaped: for a URL, use `variable('encoded-password')` of a connection.
   */
  public static compose(template: string, parts: { [name: string]: Variable }): Variable {
    const given = copyOf(parts);
    return new Variable((scope, prop, name, plain) => compose(scope, prop, name, plain, template, given));
  }

  /**
   * A variable that another module renders, such as an entry of a binding.
   *
   * @internal
   */
  public static _of(render: Render): Variable {
    return new Variable(render);
  }

  private constructor(private readonly render: Render) {}

  /**
   * Returns the variables that this variable refers to, followed by itself.
   *
   * @internal
   */
  public _render(scope: Construct, prop: string, name: string, plain: PlainText): k8s.EnvVar[] {
    return this.render(scope, prop, name, plain);
  }
}

function optionalOf(check: Check, prop: string, options: KeyOptions): true | undefined {
  const { optional = false } = check.props(`${prop}: options`, options, 'KeyOptions');
  check.boolean(`${prop}: optional`, optional);
  return optional || undefined;
}

function metadataEntry(map: 'labels' | 'annotations', key: string): Render {
  return (scope, prop, name) => {
    new Check(scope).qualifiedName(`${prop}: the key`, key);
    return [{ name, valueFrom: { fieldRef: { fieldPath: `metadata.${map}['${key}']` } } }];
  };
}

function compose(
  scope: Construct, prop: string, name: string, plain: PlainText, template: string, parts: { [name: string]: Variable },
): k8s.EnvVar[] {
  const check = new Check(scope);
  check.string(`${prop}: the template`, template);
  check.map(`${prop}: the parts`, parts);
  plain.text(prop, name, template);
  const used = [...template.matchAll(PLACEHOLDER)].map(([, part]) => part);
  const known = Object.keys(parts);
  const [unknown, unused] = [used.find((part) => !known.includes(part)), known.find((part) => !used.includes(part))];
  check.that(known.length > 0, `${prop}: nothing is composed, got ${quote(template)} without parts: use env for a literal value`);
  check.that(unknown === undefined, `${prop} refers to {${unknown}}, and the parts are ${known.join(', ')}: give it, or correct its name`);
  check.that(unused === undefined, `${prop} has a part ${quote(unused)} that the template doesn't use, got ${quote(template)}: leave it out`);
  const nameOf = (part: string) => `${name}_${part.replace(/([a-z\d])([A-Z])/g, '$1_$2').toUpperCase()}`;
  const variables = known.flatMap((part) => {
    check.instance(`${prop}: the part ${part}`, parts[part], Variable, 'a factory such as Variable.secret()');
    return parts[part]._render(scope, `${prop}: the part ${part}`, nameOf(part), plain);
  });
  check.that(!variables.some(({ valueFrom }) => (valueFrom?.secretKeyRef ?? valueFrom?.configMapKeyRef)?.optional),
    `${prop} has an optional part, whose reference would remain in the value if its key is missing: leave optional out`);
  // no string has NUL: it marks the references while the dollars of the template are escaped
  const value = escapeReferences(template.replace(PLACEHOLDER, (_, part) => `(\0${nameOf(part)})`)).split('(\0').join('$(');
  return [...variables, { name, value }];
}
