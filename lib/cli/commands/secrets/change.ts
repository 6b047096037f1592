import type { KubeObject } from '../../../analysis/objects';
import { constructName } from '../../../analysis/status';
import { ObjectSet, listed } from '../../../analysis/updates';
import { Session, commandFor } from '../../cluster';
import { Reading, StatusReader, reportOf, waitForResult } from '../../progress';
import { ExitCode, Invocation, secondsOf } from '../../terminal';
import { checkChanges, checkOwner } from './guards';
import { Readers } from './readers';
import { Changes, SecretStore, secretCalled } from './secret-store';

/** The Secret of the project of `init`. */
export const SETTINGS = 'settings';
/** Shorter values, such as `true`, are also words of other lines. */
const SHORTEST_HIDDEN = 8;

/** Returns the objects of the namespace, apart from its Secrets, and their status. */
export function readNamespace({ kubectl, cluster, namespace }: Session): Promise<Reading> {
  return new StatusReader(kubectl, { namespaces: [namespace], withLogs: false }, cluster).read();
}

/** Returns a subcommand for a Secret, as the user types it. */
export function secretsCommand(session: Session, name: string, ...words: string[]): string {
  return commandFor(session, 'secrets', ...words, ...name === SETTINGS ? [] : ['--secret', name]);
}

/** An app that rejects a value often logs it. */
export function withoutValues(text: string, changes: Changes): string {
  const lines = [...changes].flatMap(([key, value]) => (value ?? '').toString().split('\n').map((line) => [key, line]));
  return lines.filter(([, line]) => line.length >= SHORTEST_HIDDEN)
    .reduce((rest, [key, line]) => rest.split(line).join(`[${key}]`), text);
}

/** A change of a Secret, with the restart of the apps that read it. */
export class SecretChange {
  constructor(
    private readonly session: Session, private readonly invocation: Invocation, private readonly store: SecretStore,
  ) {}

  /** `keys`: those that the user has named. Pods with older values of these are restarted too. */
  public async run(requested: Changes, keys: string[], isUndo = false): Promise<ExitCode> {
    const { session, store, invocation: { options, print, warn } } = this;
    const { snapshot, status } = await readNamespace(session);
    const [changes, live] = [store.effective(requested), new ObjectSet(snapshot.live)];
    const secret = store.secret ?? secretCalled(store.name, session.namespace);
    const readers = new Readers(store.name, live);
    checkOwner(secret, live);
    if (!isUndo) {
      checkChanges(changes, secret, readers, status, options.generate === true);
    }
    const apps = options['no-restart'] ? [] : readers.toRestart(secret, [...changes.keys()], keys);
    if (changes.size > 0) {
      if (apps.length > 0 && store.secret !== undefined && !isUndo) {
        await store.remember([...changes.keys()]);
      }
      await store.write(changes);
    }
    print(this.summaryOf(changes, readers));
    for (const key of [...changes.keys()].filter((one) => changes.get(one) && readers.overriding(one).length > 0)) {
      warn(`warning: the program gives ${listed(readers.overriding(key))} another ${key}, which takes precedence`);
    }
    if (apps.length > 0 && !await this.restart(apps, changes)) {
      const canUndo = !isUndo && store.undoing.size > 0;
      print(`The Secret has the ${isUndo ? 'previous' : 'new'} values, and not all pods run with them.`
        + `${canUndo ? ` To get the previous ones back: ${secretsCommand(session, store.name, 'undo')}` : ''}`);
      return ExitCode.FAILED;
    }
    if (apps.length > 0 || isUndo) {
      await store.forget();
    }
    return ExitCode.OK;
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

  /** Returns whether all apps run again. With this field manager, Flux doesn't undo the restart. */
  private async restart(apps: KubeObject[], changes: Changes): Promise<boolean> {
    const { session: { kubectl, cluster, namespace }, invocation, invocation: { options, print } } = this;
    const names = [...new Set(apps.map(constructName))];
    const annotations = { 'kubectl.kubernetes.io/restartedAt': new Date().toISOString() };
    print(`Restarting ${names.join(', ')}.`);
    await Promise.all(apps.map(({ kind, metadata }) => kubectl.run([
      'patch', `${kind}.apps/${metadata.name}`, `--namespace=${namespace}`, '--field-manager=flux-client-side-apply',
      '--type=merge', `--patch=${JSON.stringify({ spec: { template: { metadata: { annotations } } } })}`,
    ])));
    const scope = { namespaces: [namespace], names, withLogs: !options['no-logs'] };
    const reader = new StatusReader(kubectl, scope, cluster);
    const hide = (text: string): string => withoutValues(text, changes);
    const terminal = {
      ...invocation,
      warn: (line: string) => invocation.warn(hide(line)),
      redraw: invocation.redraw && ((lines: string[]) => invocation.redraw!(lines.map(hide))),
    };
    const { status, snapshot } = await waitForResult(reader, secondsOf(options, 'timeout'), terminal);
    print(status.state === 'done' ? 'Restarted.' : hide(reportOf(status, snapshot.now).join('\n')));
    return status.state === 'done';
  }
}
