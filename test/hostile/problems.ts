import { types } from 'util';
import { App, Chart } from 'cdk8s';
import { parseAllDocuments } from 'yaml';
import { PatternApp } from '../../lib';
import { objectsOf, aLenientChart } from '../given';
import { schemaErrors } from '../schemas/kubernetes-schema';

const MINOR = '1.34';
/** The format of errors: `[path] message`. */
const ERROR = /^\[[^\]\n]*\] \S/;
const FAILED = /^Validation failed with the following errors:\n( {2}\[[^\]\n]*\] [^\n]+\n?)+$/;

/** Valid documents and their objects, because most objects don't depend on the hostile value. */
const VALID = new Set<string>();

/** The app classes that users have: PatternApp, whose YAML is safe for all parsers, and App of cdk8s. */
export const APPS: (new () => App)[] = [PatternApp, App];

/** The problem with the result for a hostile value; undefined if it was rejected with a proper error, or if the output is valid and contains it. */
export function problemWith(build: (chart: Chart) => unknown, hostile: unknown, isRendered: boolean, apps: (new () => App)[]): string | undefined {
  for (const Kind of apps) {
    const app = new Kind();
    try {
      // a warning must not hide the output
      build(aLenientChart('shop', app));
    } catch (error) {
      // an error in a constructor doesn't depend on the app class
      return problemWithError(error);
    }
    const wrong = problemInOutput(app, hostile, isRendered);
    if (wrong !== undefined) {
      return wrong;
    }
  }
  return undefined;
}

function problemInOutput(app: App, hostile: unknown, isRendered: boolean): string | undefined {
  try {
    const objects = objectsOf(app.charts[0]);
    return problemWithYaml(objects, app) ?? missingValue(objects, hostile, isRendered);
  } catch (error) {
    return problemWithError(error);
  }
}

/** The problem with an error. */
function problemWithError(error: any): string | undefined {
  const isValidationError = types.isNativeError(error) && error.name === 'Error'
    && (ERROR.test(error.message) || FAILED.test(error.message));
  return isValidationError ? undefined : `raw error: ${String(error?.stack ?? error).slice(0, 400)}`;
}

/** The problem with the YAML output. */
function problemWithYaml(objects: any[], app: App): string | undefined {
  const documents = app.synthYaml().split(/^---\n/m);
  if (documents.length !== objects.length) {
    return `${documents.length} documents for ${objects.length} objects`;
  }
  for (const [i, object] of objects.entries()) {
    const json = JSON.stringify(object);
    const key = `${json}\n${documents[i]}`;
    if (VALID.has(key)) {
      continue;
    }
    const errors = schemaErrors(object, MINOR);
    if (errors.length > 0) {
      return `output that isn't valid for the schema: ${errors.join('; ').slice(0, 300)}`;
    }
    const [read] = parseAllDocuments(documents[i], { version: '1.1' }).map((document) => document.toJS());
    if (JSON.stringify(read) !== json) {
      return 'a YAML 1.1 parser reads another value';
    }
    VALID.add(key);
  }
  return undefined;
}

/** The problem if the hostile value is missing in the output. */
function missingValue(objects: any[], hostile: unknown, isRendered: boolean): string | undefined {
  const text = JSON.stringify(objects);
  if (/NaN|\[object |undefined/.test(text) && !/NaN|undefined|object/.test(String(typeof hostile === 'symbol' ? '' : JSON.stringify(hostile, bigints)))) {
    return 'output with NaN, undefined or [object Object]';
  }
  const isMissing = isRendered && typeof hostile === 'string' && hostile.trim() !== '' && !searchableText(objects).includes(JSON.stringify(hostile).slice(1, -1));
  return isMissing ? 'the value is missing in the output' : undefined;
}

/** The objects as JSON, with the parsed files of ConfigMaps. */
function searchableText(objects: any[]): string {
  const files = objects.filter(({ kind }) => kind === 'ConfigMap').flatMap(({ data = {} }) => Object.entries<string>(data)
    .filter(([name]) => /\.(json|yml)$/.test(name))
    .map(([name, file]) => JSON.stringify(name.endsWith('json') ? JSON.parse(file) : parseAllDocuments(file)[0].toJS())));
  return [JSON.stringify(objects), ...files].join('\n');
}

function bigints(_: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : value;
}
