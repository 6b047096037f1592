import { KubeObject, ObjectSet, componentOf, idFor, mapsIn, namespaceOf } from '../../objects';
import { Finding, finding, kubectlIn } from '../finding';
import type { Change, Update } from '../update';

const DATABASES = 16;

/** Changes of a `KeyValueStore` with Valkey that lose keys, or that a rolling update can't make. */
export function* valkey({ type, after }: Change, update: Update): Iterable<Finding> {
  const isValkey = type === 'StatefulSet' && componentOf(after) === 'key-value-store'
    && after.metadata.labels!['app.kubernetes.io/name'] === 'valkey';
  const [old, next] = isValkey ? [update.before, update.after].map((objects) => configOf(after, objects)) : [];
  if (old === undefined || next === undefined) {
    return;
  }
  if (old.tls !== next.tls) {
    const selector = Object.entries(after.spec.selector?.matchLabels ?? {}).map((pair) => pair.join('=')).join();
    yield finding('tls-changed', after, `tls is ${next.tls ? 'added' : 'removed'}, and members with and without it can't connect`, {
      solution: `delete all members at once after the apply${next.persistent ? '' : ', which empties the cache'}`,
      commands: [kubectlIn(after, 'delete', 'pods', '-l', selector)],
    });
  }
  yield* old.persistent ? lostKeys(after, old, next) : [];
}

function* lostKeys(members: KubeObject, old: any, next: any): Iterable<Finding> {
  if (!next.persistent) {
    yield finding('keys-lost', members, 'it becomes a cache, which evicts keys, and loses all when its members stop',
      { solution: 'keep ValkeyPurpose.DATA, and add a second store for the cache' });
    return;
  }
  const [databases, remaining] = [old, next].map(({ startupParameters }) => Number(startupParameters?.databases ?? DATABASES));
  if (remaining < databases) {
    yield finding('keys-lost', members, `databases shrinks from ${databases} to ${remaining}, and keys in the others can't be loaded`,
      { solution: 'keep the number, or empty these databases and run BGREWRITEAOF on each member first' });
  }
  const [from, to] = [old, next].map(({ parameters }) => Math.floor(Number(parameters?.maxmemory) / 2 ** 20));
  if (to < from) {
    yield finding('keys-lost', members, `maxmemory shrinks from ${from} to ${to} MiB: with more data, writes fail and members may not start`,
      { solution: 'check used_memory in INFO first' });
  }
  for (const { name, database } of mapsIn(old.accounts)) {
    const selected = mapsIn(next.accounts).find((account) => account.name === name)?.database ?? database;
    if (selected !== database) {
      yield finding('keys-lost', members, `the account ${name} selects database ${selected}, and its keys remain in ${database}`,
        { solution: 'keep the number, or stop its clients and move the keys with MOVE or SWAPDB' });
    }
  }
}

function configOf(members: KubeObject, objects: ObjectSet): any {
  try {
    const configMap = objects.get(idFor('ConfigMap', namespaceOf(members), `${members.metadata.name}-member-reloadable`));
    return { ...JSON.parse(configMap!.data['config.json']) };
  } catch {
    return undefined;
  }
}
