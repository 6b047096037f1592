// Compares the variable in an error with those of the container.
import type { Solution } from '../diagnosis';
import { anyOf } from '../logs/log-lines';
import type { ContainerContext } from '../pods/pod-state';
import { adviseProp, setProp } from '../solutions';
import type { Clue } from './clue';
import { entryFor, passEntries, serverMeant } from './servers';
import { settingsIn } from './settings';

const NAME = /(?<![\w/.-])[A-Z][A-Z\d]*(?:_+[A-Z\d]+)+(?![\w/(-]|\.\w)/g;
/** The codes of errors look like names. */
const ERROR_CODE = /\b((ERR?|E|SQLITE|INVALID|FAILED|MISSING)_\w+|\w+_(FOUND|ERROR|FAILED|DENIED))\b/g;
/** A single word is a name only where the line says so. Levels are written in capitals too. */
const SHORT_NAME = new RegExp([
  /(?<=(?:[Vv]ar(?:iable)?s?:?|KeyError:|not found:) \W{0,2})[A-Z]{3,}\b/,
  /\b(?!ERR|FATAL|WARN|INFO|CRIT|DEBUG|PANIC)[A-Z]{3,}(?=\W{0,2} (?:[Ee]nv|unbound|parameter))/,
].map(({ source }) => source).join('|'), 'g');
const UNSET = anyOf(
  /KeyError|key not found|placeholder|missing|\brequired\b|unbound variable|\bunset\b|undefined|\bempty\b/,
  /(not|n't|must) (been |be )?(set|defined?|specif|provide|configured)/,
  /variable.* not found|(please|to|:) (set|specify)\b/,
);
const INVALID = /invalid|not (a )?valid|must (be|have|start|contain)|malformed|too short|unsupported|(not|to) parse/i;
/** These are about the constants of a program. */
const OF_CODE = /ReferenceError|NameError|AttributeError|ImportError|constant|symbol|properties of|^\s+(raise|throw) /;
/** SQL has names in capitals too. */
const OF_SCHEMA = /\b([Tt]able|[Cc]olumn|[Ss]equence):? \W?[A-Z_]{2}/;

/** Explains an error about a variable. */
export function checkVariable(context: ContainerContext, clue: Clue): Solution[] {
  const line = statementOf(clue);
  // any dictionary of Python raises this error
  const trace = clue.nearby.join('\n');
  const isOfDict = /KeyError/.test(line) && /File "/.test(trace) && !/environ|\bos\b|KeyError\(key/.test(trace);
  const isOtherName = OF_CODE.test(line) || OF_SCHEMA.test(line) || isOfDict;
  const names = isOtherName ? [] : [...new Set(line.replace(ERROR_CODE, '').match(NAME) ?? line.match(SHORT_NAME))];
  if (names.length === 0 || !(UNSET.test(line) || INVALID.test(line))) {
    return rejectedValue(context, line);
  }
  const env: any[] = context.container.env ?? [];
  const plain = settingsIn(context).filter(({ value }) => value !== '').map(({ variable }) => variable);
  const isSet = (name: string): boolean => plain.includes(name) || env.some((one) =>
    one.name === name && one.valueFrom);
  if (UNSET.test(line)) {
    // a variable that turns a check off is no solution
    const missing = names.find((name) => !isSet(name) && !/ALLOW_EMPTY|INSECURE|SKIP|DISABLE|AUTH_METHOD/.test(name));
    const hasAlternative = /\b(either|one of)\b/i.test(line) && names.some(isSet);
    return missing === undefined || hasAlternative ? [] : [setVariable(context, missing)];
  }
  return names.filter(isSet).slice(0, 1).map((name) => {
    const prop = plain.includes(name) ? 'env' : 'variables';
    return adviseProp(context, prop, `the app rejects the value of ${name}: correct it`);
  });
}

/** An error that quotes the value of one variable is about that variable. */
function rejectedValue(context: ContainerContext, line: string): Solution[] {
  const isRejection = INVALID.test(line) || /unknown (?!database|host)|NumberFormat/i.test(line);
  // in `invalid password for user "admin"`, the value only says where the error is
  const text = line.replace(/\b(for|in|of) (\w+ )?(['"]).*?\3/g, '');
  const quoted = (isRejection ? settingsIn(context) : []).filter(({ variable, value }) =>
    variable !== undefined && /^[^/].+/.test(value) && [`'${value}'`, `"${value}"`].some((one) => text.includes(one)));
  const advice = `the app rejects the value of ${quoted[0]?.variable}: correct it`;
  return quoted.length === 1 ? [adviseProp(context, 'env', advice)] : [];
}

/** Validators list the names under a heading. */
function statementOf({ line, nearby }: Clue): string {
  const [, item] = /^\W*(\w+)\W*$/.exec(line) ?? [];
  const index = nearby.indexOf(line);
  const heading = nearby.slice(0, index).find((other) => /variables?\b.*:$/i.test(other));
  return item !== undefined && heading !== undefined ? `${heading} ${item}` : line;
}

function setVariable(context: ContainerContext, name: string): Solution {
  // the keys of a Secret aren't read
  const secrets: string[] = (context.container.envFrom ?? []).flatMap(({ secretRef }: any) => secretRef?.name ?? []);
  const unless = secrets.length > 0 ? `, unless it is in the Secret ${secrets.join(' or ')}` : '';
  const problem = `the container has no variable ${name}${unless}`;
  const [server, entry] = [serverMeant(context, name), entryFor(name)];
  if (server && entry && !/ROOT|ADMIN/.test(name)) {
    return passEntries(context, server, { [name]: entry }, `${problem}: take it from ${server.name}`);
  }
  return /PASS|SECRET|TOKEN|KEY/.test(name)
    ? setProp(context, 'variables', `{ ${name}: Variable.secret(secret, '<key>') }`,
        `${problem}: set it from a RandomSecret or AppSecret`)
    : setProp(context, 'env', `{ ${name}: '<value>' }`, `${problem}: set it, here or with the env of connectTo`);
}
