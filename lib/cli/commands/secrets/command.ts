import { isUtf8 } from 'buffer';
import { declaredSecrets } from '../../releases/rules';
import { ObjectSet, inNamespace } from '../../../analysis/objects';
import { NAMESPACE_OPTIONS, SecretStore, ensureNamespace, openSession, secretCalled, valuesOf } from '../../cluster';
import {
  Command, ExitCode, InputError, Invocation, allowOption, formatOption, secondsOf, textTable,
} from '../../terminal';
import { SETTINGS, SecretChange, readNamespace, secretsCommand } from './change';
import { dotenvLine } from './dotenv';
import { SECRET_HARMS } from './guards';
import { keyStates, rowsOf } from './listing';
import { restore } from './restore';
import { checkKeys, valueSource } from './values';

type Action = (keys: string[], invocation: Invocation) => Promise<ExitCode>;

const ACTIONS = new Map<string, Action>(Object.entries({ set, unset, list, get, undo, restore }));
/** The options that only some actions take. */
const OWN_OPTIONS: Record<string, string[]> = {
  'generate': ['set'], 'from-env-file': ['set'], 'replace': ['set', 'restore'], 'at': ['restore'],
};

/** `cdk8s-patterns secrets`. */
export const command: Command = {
  usage: ['set KEY... [--generate]', 'set --from-env-file FILE', 'unset KEY...', 'list', 'get [KEY]',
    'undo [KEY...]', 'restore [KEY...] [--at TIME]'],
  details: 'set reads a value from a hidden prompt or from standard input. set and unset restart the apps that\n'
    + 'read the key, and wait for them. If these fail, undo brings back the previous values.\n'
    + 'get prints one value, or all as a dotenv file or as JSON. restore brings the Secrets back from their backup.',
  options: {
    'secret': { value: 'NAME', description: `The Secret, instead of ${SETTINGS}` },
    'generate': { description: 'Sets the keys that have no value to 64 random hexadecimal digits' },
    'replace': { description: 'With --generate or restore, also replaces existing values' },
    'at': { value: 'TIME', description: 'Restores the last backup before a time such as \'2d ago\'' },
    'from-env-file': { value: 'FILE', description: 'Sets the variables of a dotenv or JSON file, or of - for a pipe' },
    'no-restart': { description: 'Restarts no app, for a change that the next deploy brings into effect' },
    'timeout': { value: 'TIME', default: '15m', description: 'The longest wait for the apps' },
    'allow': allowOption(SECRET_HARMS),
    'format': formatOption(['text', 'json']),
    ...NAMESPACE_OPTIONS,
  },
  run(invocation) {
    const { args: [name, ...keys], options } = invocation;
    const action = ACTIONS.get(name);
    if (action === undefined) {
      throw new InputError(`secrets must be followed by one of ${[...ACTIONS.keys()].join(', ')}`);
    }
    const foreign = Object.keys(OWN_OPTIONS).find((option) => options[option] && !OWN_OPTIONS[option].includes(name));
    if (foreign !== undefined) {
      throw new InputError(`--${foreign} is an option of secrets ${OWN_OPTIONS[foreign].join(' and ')}: leave it out`);
    }
    if (keys.length > (action === get ? 1 : action === list ? 0 : Infinity)) {
      throw new InputError(`secrets ${name} takes ${action === get ? 'one' : 'no'} KEY: name a Secret with --secret`);
    }
    checkKeys(keys);
    secondsOf(options, 'timeout');
    return action(keys, invocation);
  },
};

async function set(keys: string[], invocation: Invocation): Promise<ExitCode> {
  const { options, print } = invocation;
  const read = valueSource(keys, options);
  // the user sees the stage before the prompt
  const session = await openSession(invocation, { writes: true });
  const values = await read();
  await ensureNamespace(session);
  const store = await SecretStore.open(session, options.secret ?? SETTINGS);
  const present = valuesOf(store.secret);
  const kept = options.generate && !options.replace ? keys.filter((key) => present.has(key)) : [];
  for (const key of kept) {
    print(`${key} has a value, which stays unless you add --replace.`);
    values.delete(key);
  }
  return new SecretChange(session, invocation, store).run(values, kept);
}

async function unset(keys: string[], invocation: Invocation): Promise<ExitCode> {
  if (keys.length === 0) {
    throw new InputError('secrets unset needs a KEY: secrets list shows them');
  }
  const session = await openSession(invocation, { writes: true });
  const store = await SecretStore.open(session, invocation.options.secret ?? SETTINGS);
  const unknown = keys.filter((key) => !valuesOf(store.secret).has(key));
  if (unknown.length > 0) {
    invocation.warn(`warning: the Secret ${store.name} has no key ${unknown.join(', ')}`);
  }
  return new SecretChange(session, invocation, store).run(new Map(keys.map((key) => [key, undefined])));
}

async function undo(given: string[], invocation: Invocation): Promise<ExitCode> {
  const session = await openSession(invocation, { writes: true });
  const store = await SecretStore.open(session, invocation.options.secret ?? SETTINGS);
  const [previous, keys] = [store.undoing, given.length > 0 ? given : store.lastKeys];
  if (keys.length === 0 || !keys.every((key) => previous.has(key))) {
    throw new InputError(`${store.name} keeps its previous values only after a failed change: set them again`);
  }
  const changes = new Map(keys.map((key) => [key, previous.get(key)]));
  return new SecretChange(session, invocation, store).run(changes, [], true);
}

async function get([key]: string[], invocation: Invocation): Promise<ExitCode> {
  const session = await openSession(invocation);
  const store = await SecretStore.open(session, invocation.options.secret ?? SETTINGS);
  const values = valuesOf(store.secret);
  if (key === undefined ? values.size === 0 : !values.has(key)) {
    throw new InputError(`the Secret ${store.name} has no key${key ? ` ${key}` : 's'}: `
      + `${secretsCommand(session, SETTINGS, 'list')} shows those of each Secret`);
  }
  if (key !== undefined) {
    process.stdout.write(Buffer.concat([values.get(key)!, Buffer.from(process.stdout.isTTY ? '\n' : '')]));
    return ExitCode.OK;
  }
  const binary = [...values].find(([, value]) => !isUtf8(value) || value.includes(0));
  if (binary !== undefined) {
    throw new InputError(`${binary[0]} is no text, which a file of variables can't have: get each key by its name`);
  }
  const texts = [...values].map(([name, value]) => [name, `${value}`]);
  invocation.print(invocation.options.format === 'json' ? JSON.stringify(Object.fromEntries(texts), undefined, 2)
    : texts.map(([name, text]) => dotenvLine(name, text)).join('\n'));
  return ExitCode.OK;
}

async function list(_: string[], invocation: Invocation): Promise<ExitCode> {
  const { options, print } = invocation;
  const session = await openSession(invocation, { synthesizes: true });
  const { cluster, namespace, stage } = session;
  const live = new ObjectSet((await readNamespace(session)).snapshot.live);
  // a finished Job has the keys of its own release
  const deployed = live.all.filter(({ kind }) => !['Job', 'ReplicaSet'].includes(kind));
  const next = stage?.isNamed ? (await stage.synthesize()).manifests.objects : [];
  const declared = [deployed, next.map((object) => inNamespace(object, namespace))].flatMap(declaredSecrets)
    .filter(({ secret }) => secret.metadata.namespace === namespace);
  const known = [SETTINGS, ...declared.map(({ secret }) => secret.metadata.name)];
  const names: string[] = options.secret ? [options.secret] : [...new Set(known)];
  const secrets = await cluster.find(names.map((name) => secretCalled(name, namespace)), namespace);
  const states = names.flatMap((name) =>
    keyStates(name, secrets.find(({ metadata }) => metadata.name === name), declared, live));
  const text = states.length === 0
    ? `The Secret ${names[0]} has no keys.` : textTable({ title: `Namespace ${namespace}`, rows: rowsOf(states) });
  print(options.format === 'json' ? JSON.stringify(states, undefined, 2) : text);
  return ExitCode.OK;
}
