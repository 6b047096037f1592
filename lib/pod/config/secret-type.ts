import { ApiObject, Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Slot } from '../../core';
import { changeLate } from '../../core/manifest';

/** The keys that the API server requires in a Secret of each type. */
export const KEYS_OF_TYPE = {
  'kubernetes.io/dockerconfigjson': ['.dockerconfigjson'],
  'kubernetes.io/tls': ['tls.crt', 'tls.key'],
};

export type SecretType = keyof typeof KEYS_OF_TYPE;

const TYPES = new Slot<Map<string, SecretType>>('secret-types');

const keyOf = (scope: Construct, name: string): string => `${Chart.of(scope).namespace}/${name}`;

/** Records the type that a use needs. It doesn't follow from the keys, because existing Secrets can't change theirs. */
export function requireType(scope: Construct, name: string, type: SecretType): void {
  TYPES.ensure(scope.node.root, () => new Map()).set(keyOf(scope, name), type);
}

/** Gives the Secret of an ExternalSecret or a SealedSecret the type that any of its uses needs. */
export function applyRequiredType(object: ApiObject): void {
  changeLate(object, ({ spec }) => {
    const type = TYPES.get(object.node.root)?.get(keyOf(object, object.name));
    if (type !== undefined) {
      const parent = spec.target ?? spec;
      parent.template = { ...parent.template, type };
    }
  });
}
