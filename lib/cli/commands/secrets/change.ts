import { constructName } from '../../progress/diagnosis';
import { ObjectSet } from '../../../analysis/objects';
import { listed } from '../../../analysis/updates';
import { Changes, SecretStore, Session, commandFor, secretCalled, valuesOf } from '../../cluster';
import { Reading, StatusReader } from '../../progress';
import { ExitCode, Invocation, secondsOf, stopAt } from '../../terminal';
import { backUp } from './backup';
import { checkChanges, checkOwner, checkValues, harmsOf } from './guards';
import { awaitServer, checkPassword, isRotation } from './password';
import { Readers } from './readers';
import { restart } from './restart';

/** The Secret of the project of `init`. */
export const SETTINGS = 'settings';

/** Returns the objects of the namespace, apart from its Secrets, and their status. */
export function readNamespace({ kubectl, cluster, namespace }: Session): Promise<Reading> {
  return new StatusReader(kubectl, { namespaces: [namespace], withLogs: false }, cluster).read();
}

/** Returns a subcommand for a Secret, as the user types it. */
export function secretsCommand(session: Session, name: string, ...words: string[]): string {
  return commandFor(session, 'secrets', ...words, ...name === SETTINGS ? [] : ['--secret', name]);
}

/** A change of a Secret, with the restart of the apps that read it. */
export class SecretChange {
  constructor(
    private readonly session: Session, private readonly invocation: Invocation, private readonly store: SecretStore,
  ) {}

  /**
   * Without an effect, it finishes an earlier change of the requested keys.
   * `kept`: further keys that the user has named, and whose values stay.
   */
  public async run(requested: Changes, kept: string[] = [], isUndo = false): Promise<ExitCode> {
    const { session, store, invocation, invocation: { options, print, warn } } = this;
    const { snapshot, status } = await readNamespace(session);
    const [changes, live] = [store.effective(requested), new ObjectSet(snapshot.live)];
    const secret = store.secret ?? secretCalled(store.name, session.namespace);
    const readers = new Readers(store.name, live);
    const rotates = isRotation(secret, requested, live);
    if (rotates) {
      checkPassword(requested);
    } else if (requested.size > 0) {
      checkOwner(secret, live);
    }
    if (!isUndo) {
      checkValues(changes, secret, (key) => store.name === SETTINGS || readers.isVariable(key));
      checkChanges(changes, secret, readers, status, options.generate === true);
      stopAt(invocation, harmsOf(changes, secret));
    }
    const [named, pending] = [[...requested.keys(), ...kept], store.undoing];
    const unfinished = named.filter((key) => changes.has(key) || pending.has(key));
    // the other keys of a client's Secret follow its password
    const all = [...valuesOf(secret).keys()];
    const [changed, keys] = rotates ? [unfinished.length > 0 ? all : [], all] : [unfinished, named];
    const apps = options['no-restart'] ? [] : readers.toRestart(secret, changed, keys);
    if (changes.size > 0) {
      const unwell = status.constructs.filter(({ state }) => state !== 'done').map(({ name }) => name);
      const isInEffect = (key: string): boolean => readers.podsWithOldValue(secret, key).length === 0
        && !readers.of(key).some((app) => unwell.includes(constructName(app)));
      if ((apps.length > 0 || pending.size > 0) && store.secret !== undefined && !isUndo) {
        await store.remember(unfinished, isInEffect);
      }
      await store.write(changes);
    }
    print(this.summaryOf(changes, readers));
    for (const key of [...changes.keys()].filter((one) => changes.get(one) && readers.overriding(one).length > 0)) {
      warn(`warning: the program gives ${listed(readers.overriding(key))} another ${key}, which takes precedence`);
    }
    const backup = backUp(store.name, snapshot.live, session, invocation);
    if (rotates) {
      await awaitServer(session, store.name, secondsOf(options, 'timeout'));
    }
    if (apps.length > 0 && !await restart(apps, session, invocation)) {
      await backup;
      print(this.waysBack(isUndo, named).join(' '));
      return ExitCode.FAILED;
    }
    if (apps.length > 0 || isUndo) {
      await store.forget();
    }
    return await backup ? ExitCode.OK : ExitCode.FAILED;
  }

  private waysBack(isUndo: boolean, named: string[]): string[] {
    const { session, store } = this;
    const undo = (...keys: string[]): string => secretsCommand(session, store.name, 'undo', ...keys);
    const isNamed = new Set(named);
    const earlier = [...store.effective(store.undoing).keys()].filter((key) => !isNamed.has(key));
    return [
      `The Secret has the ${isUndo ? 'previous' : 'new'} values, and not all pods run with them.`,
      ...!isUndo && store.undoing.size > 0 ? [`To get the previous ones back: ${undo()}`] : [],
      ...isUndo && earlier.length > 0 ? [`To take an earlier change back too: ${undo(...earlier)}`] : [],
    ];
  }

  private summaryOf(changes: Changes, readers: Readers): string {
    const keysThat = (isSet: boolean): string[] =>
      [...changes].filter(([, value]) => !!value === isSet).map(([key]) => key);
    const [set, removed] = [keysThat(true), keysThat(false)];
    const unread = set.filter((key) => readers.of(key).length === 0);
    return [
      ...changes.size === 0 ? [`The Secret ${this.store.name} is unchanged.`] : [],
      ...set.length > 0 ? [`Set ${set.join(', ')} in the Secret ${this.store.name}.`] : [],
      ...removed.length > 0 ? [`Removed ${removed.join(', ')} from the Secret ${this.store.name}.`] : [],
      ...unread.length > 0
        ? [`No deployed program reads ${unread.length < set.length ? listed(unread) : 'it'} yet.`] : [],
    ].join(' ');
  }
}
