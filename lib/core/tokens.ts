import { ApiObject, App, Chart, ResolutionContext } from 'cdk8s';
import type { IConstruct } from 'constructs';

/** The placeholder of AWS CDK and of CDKTF for a value that is known after a deployment. */
const TOKEN = /\$\{(Tf)?Token\[/;

export function hasToken(value: unknown): boolean {
  return Array.isArray(value) ? value.some(isStringWithToken) : isStringWithToken(value);
}

/**
 * Returns a string, or a list of strings, as the resolvers of the app would render it. cdk8s runs them at synthesis,
 * which is too late to check a value, or to derive labels, URLs and NetworkPolicies from it.
 *
 * @see https://cdk8s.io/docs/latest/basics/resolvers/
 */
export function resolveTokens<T>(scope: IConstruct, value: T): T {
  if (!hasToken(value)) {
    return value;
  }
  return (Array.isArray(value) ? value.map((item) => resolveTokens(scope, item)) : resolveString(scope, value)) as T;
}

function resolveString(scope: IConstruct, value: unknown): unknown {
  // resolvers expect an object, and that of the value doesn't exist yet
  const object = new ApiObject(new Chart(new App(), 'tokens'), 'value', { apiVersion: 'v1', kind: 'ConfigMap' });
  const context = new ResolutionContext(object, [], value);
  for (const resolver of App.of(scope).resolvers) {
    try {
      resolver.resolve(context);
    } catch {
      // its output may be declared later: a prop that takes any string is resolved again at synthesis
      return value;
    }
    if (context.replaced) {
      return context.replacedValue ?? value;
    }
  }
  return value;
}

function isStringWithToken(value: unknown): boolean {
  return typeof value === 'string' && TOKEN.test(value);
}
