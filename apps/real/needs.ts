import { readFileSync } from 'fs';
import { join } from 'path';
import { ApiObject, App } from 'cdk8s';
import { CHANGES, isEmitted } from '../../lib/core/manifest';
import { hasField, isAt, placeOf } from './field';
import { USUAL, VARIANTS } from './variants';

/**
 * Reports how the requirements of the applications are covered: by typed props, patches or handwritten objects. `needs.json` of each application has
 * the field that proves a requirement; how it was set is derived from the rendered objects.
 *
 *     npm run needs
 */
export type Way = 'typed' | 'patched' | 'by hand' | 'missing';

/** In order of preference. */
const WAYS: Way[] = ['typed', 'patched', 'by hand', 'missing'];

export interface Met {
  readonly app: string;
  readonly need: string;
  readonly way: Way;
  /** Fields that are missing. */
  readonly missing: string[];
}

export const APPS: string[] = [...new Set(VARIANTS.map(({ name }) => name))];

export function metNeeds(apps: string[] = APPS): Met[] {
  return apps.flatMap((app) => {
    const forms = new Map(VARIANTS.filter(({ name }) => name === app).map(({ form, make }) => [form, objectsOf(make())]));
    const needs: { [need: string]: string | string[] } = JSON.parse(readFileSync(join(__dirname, app, 'needs.json'), 'utf8'));
    return Object.entries(needs).map(([need, places]) => {
      const ways = [places].flat().map((place): [string, Way] => [place, wayTo(place, forms)]);
      const way = WAYS.filter((one) => ways.some(([, other]) => other === one)).at(-1)!;
      return { app, need, way, missing: ways.filter(([, one]) => one === 'missing').map(([place]) => place) };
    });
  });
}

/** How a field was set. `forms` has the objects of each variant of an app. */
export function wayTo(text: string, forms: Map<string, ApiObject[]>): Way {
  const place = placeOf(text);
  const found = (forms.get(place.form ?? USUAL) ?? []).find((object) => {
    const json = object.toJson();
    return isAt(place, json) && hasField(json, place);
  });
  if (found === undefined) {
    return 'missing';
  }
  if (!isEmitted(found)) {
    return 'by hand';
  }
  return hasField(unpatched(found), place) ? 'typed' : 'patched';
}

function objectsOf(app: App): ApiObject[] {
  app.synthYaml();
  return app.node.findAll().filter((node): node is ApiObject => ApiObject.isApiObject(node));
}

/** The object without patches. */
function unpatched(object: any): any {
  const changes: unknown[] = (CHANGES.get(object) as any).all;
  const kept = changes.splice(0);
  try {
    return object.toJson();
  } finally {
    changes.push(...kept);
  }
}

function print(met: Met[]): void {
  const row = (name: string, of: Met[]): string => {
    const counts = WAYS.map((way) => of.filter((one) => one.way === way).length);
    return [name.padEnd(12), ...[of.length, ...counts].map((count) => String(count).padStart(8)), `${(100 * counts[0] / of.length).toFixed(0)} %`.padStart(7)].join('');
  };
  console.log(['app'.padEnd(12), ...['needs', ...WAYS].map((title) => title.padStart(8)), 'typed'.padStart(7)].join(''));
  [...new Set(met.map(({ app }) => app))].forEach((app) => console.log(row(app, met.filter((one) => one.app === app))));
  console.log(row('all', met));
  met.filter(({ way }) => way !== 'typed').forEach(({ app, need, way, missing }) => console.log(`${app}: ${need}: ${way} ${missing.join('; ')}`));
}

if (require.main === module) {
  console.warn = () => undefined;
  const met = metNeeds();
  print(met);
  process.exitCode = met.some(({ way }) => way === 'missing') ? 1 : 0;
}
