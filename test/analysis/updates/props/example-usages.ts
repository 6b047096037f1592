import { readFileSync } from 'fs';
import { basename, join } from 'path';
import { inspect } from 'util';
import * as cdk8s from 'cdk8s';
import * as library from '../../../../lib';
import { Check, isPlain } from '../../../../lib/core';
import { aDatabase, aLenientChart, aWebApp } from '../../../given';
import type { Type } from '../../../hostile/assembly';
import { api } from '../../../hostile/run-test-cases';
import { TestCases } from '../../../hostile/test-cases';
import type { Usage } from '../../../struct-usages';
import { MANUAL } from '../../../markdown';

const ROOT = join(__dirname, '../../../..');

type Visitor = (struct: string, value: object) => object;

function visited(value: any, { fqn = '', collection }: Type, visit: Visitor): any {
  const mapped = (typeOf: (key: string) =>
    Type) => Object.fromEntries(Object.entries(value).map(([key, item]) => [key, visited(item, typeOf(key), visit)]));
  if (collection && Array.isArray(value)) {
    return value.map((item) => visited(item, collection.elementtype, visit));
  }
  if (!isPlain(value) || !(collection ?? api[fqn]?.datatype)) {
    return value;
  }
  return collection ? mapped(() => collection.elementtype)
    : visit(api[fqn].name, mapped((key) => new TestCases(api).props(api[fqn]).find(({ name }) => name === key)?.type ?? {}));
}

/** Engines keep their own copy of their props, so their factories need the visitor too. */
function factoriesOf(name: 'BrokerEngine' | 'DatabaseEngine' | 'KeyValueEngine', visit: Visitor): object {
  return Object.fromEntries(api[`cdk8s-patterns.${name}`].methods!.map((method) =>
    [method.name, (props: object) => (library[name] as any)[method.name](visited(props, method.parameters![0].type, visit))]));
}

/** Runs an example. Each struct passes through the visitor when a construct checks it. */
function run(example: string, chart: cdk8s.Chart, visit: Visitor): void {
  const names = {
    ...cdk8s, ...library, chart, console: { log: () => {} }, api: aWebApp(chart), orders: /\borders\b/.test(example) && aDatabase(chart),
    BrokerEngine: factoriesOf('BrokerEngine', visit), DatabaseEngine: factoriesOf('DatabaseEngine', visit),
    KeyValueEngine: factoriesOf('KeyValueEngine', visit),
  };
  // the method behind all checks of props
  const prototype = Check.prototype as any;
  const { struct } = prototype;
  prototype.struct = function (this: Check, prop: string, value: unknown, name: string, options: object): unknown {
    return struct.call(this, prop, visited(value, { fqn: `cdk8s-patterns.${name}` }, visit), name, options);
  };
  try {
    new Function(...Object.keys(names), example)(...Object.values(names));
  } finally {
    prototype.struct = struct;
  }
}

function usagesIn(example: string): Usage[] {
  const usages = new Map<string, Usage>();
  const signature = (struct: string, value: object) => `${struct} ${inspect(value, { depth: 0 })}`;
  try {
    run(example, aLenientChart(), (path, given) => {
      const key = signature(path, given);
      const build: Usage['build'] = (chart, props) => run(example, chart, (struct, value) => signature(struct, value) === key ? { ...value, ...props } : value);
      usages.set(key, { path, given, build });
      return given;
    });
  } catch {
    // examples with imports or type annotations
    return [];
  }
  return [...usages.values()];
}

let all: Usage[] | undefined;

/** The places at which the examples of the docs pass a struct. They have the valid combinations of props that generated values lack. */
export function exampleUsagesOf(struct: string): Usage[] {
  all ??= [...MANUAL].sort((a, b) => basename(a) < basename(b) ? -1 : 1)
    .flatMap((page) => [...readFileSync(join(ROOT, page), 'utf8').matchAll(/^```ts\n([\s\S]*?)^```$/gm)]).flatMap(([, example]) => usagesIn(example));
  return all.filter(({ path }) => path === struct);
}
