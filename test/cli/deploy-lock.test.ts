import type { KubeObject } from '../../lib/analysis/objects';
import { Conflict, LOCK_SECONDS, RecordStore } from '../../lib/cli/releases/record-store';

const OBJECT = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a' } };
const RECORD = { name: 'shop', namespace: 'shop', entries: [{ object: OBJECT, fingerprints: [] }], repositories: [] };

/** Two runs, and an API server that keeps one Secret with optimistic concurrency. */
function twoRuns() {
  const server = { now: 0, losesResponse: false, secret: undefined as KubeObject | undefined };
  const send = async ([verb]: string[], [secret]: KubeObject[]): Promise<KubeObject[]> => {
    const version = server.secret?.metadata.resourceVersion;
    if (verb !== 'get') {
      if (secret.metadata.resourceVersion !== version) throw new Error(`Error from server (${verb === 'create' ? 'AlreadyExists' : 'Conflict'})`);
      server.secret = { ...secret, metadata: { ...secret.metadata, resourceVersion: `${version ?? ''}1` } };
      if (server.losesResponse) throw new Error('no response');
    }
    return server.secret ? [server.secret] : [];
  };
  const cluster = { find: () => send(['get'], []), findPermitted: jest.fn() };
  const [first, second] = [1, 2].map(() => new RecordStore(cluster, { send }, ['shop'], () => server.now));
  return { server, first, second };
}

describe('the lock of deploy', () => {
  test('goes to one of two runs, and the second then gets the record of the first', async () => {
    const { first, second } = twoRuns();
    await first.save([RECORD]);

    await expect(second.save([])).rejects.toThrow(Conflict);
    await second.release();
    expect(await second.read()).toContain(`process ${process.pid}`);
    await first.release();
    expect([await second.read(), second.records]).toMatchObject([undefined, [RECORD]]);
  });

  test('expires only without renewals, and its previous holder can\'t write again', async () => {
    const { server, first, second } = twoRuns();
    for (let i = 0; i < 3; i += 1) {
      await first.save([RECORD]);
      expect(await second.read()).toBeDefined();
      server.now += LOCK_SECONDS * 1000;
    }

    expect(await second.read()).toBeUndefined();
    await second.save();
    await expect(first.save()).rejects.toThrow(Conflict);
  });

  test('survives a lost response', async () => {
    const { server, first } = twoRuns();
    server.losesResponse = true;
    await expect(first.save([RECORD])).rejects.toThrow('no response');
    server.losesResponse = false;

    await expect(first.save()).resolves.toBeUndefined();
  });
});
