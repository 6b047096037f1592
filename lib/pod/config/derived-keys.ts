import { ApiObject, Chart } from 'cdk8s';
import type { Construct } from 'constructs';
import { Slot, tidy } from '../../core';
import { changeLate } from '../../core/manifest';

/** Go templates by the key that External Secrets renders them to. */
type DerivedKeys = Map<string, string>;

const KEYS = new Slot<Map<string, DerivedKeys>>('derived-secret-keys');

const idOf = (scope: Construct, name: string): string => `${Chart.of(scope).namespace}/${name}`;

/** Returns the derived keys of a Secret, if it is that of an ExternalSecret of this app. Callers add theirs. */
export function derivedKeysOf(scope: Construct, secret: string): DerivedKeys | undefined {
  return KEYS.get(scope.node.root)?.get(idOf(scope, secret));
}

/** Puts them into the template of an ExternalSecret. @see https://external-secrets.io/latest/guides/templating/ */
export function acceptDerivedKeys(object: ApiObject): void {
  const keys = KEYS.ensure(object.node.root, () => new Map())
    .getOrInsertComputed(idOf(object, object.name), () => new Map());
  changeLate(object, ({ spec: { target } }) => {
    if (keys.size > 0) {
      const data = { ...Object.fromEntries(keys), ...target.template?.data };
      target.template = tidy({ engineVersion: 'v2', mergePolicy: 'Merge', ...target.template, data }, true);
    }
  });
}
