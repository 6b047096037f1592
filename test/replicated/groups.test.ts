import { Size } from 'cdk8s';
import { HostSpread, ReplicatedDatabaseProps, Toleration } from '../../lib';
import { MemoEngine } from '../engines/memo';
import { aChart, aDatabase, objectsOf } from '../given';

/** The pod templates of the members, the controller and the Job. */
function podsOf(props: Partial<ReplicatedDatabaseProps>): any[] {
  const objects = objectsOf(aDatabase(aChart(), props));
  return ['StatefulSet', 'Deployment', 'Job'].map((kind) => objects.find((object) => object.kind === kind).spec.template);
}

describe('the groups of props', () => {
  test('set node selection, priority, pull secrets and labels of all pods', () => {
    const pods = podsOf({
      scheduling: { nodeSelector: { pool: 'data' }, tolerations: [Toleration.of('data')], priorityClass: 'critical' },
      imagePull: { secrets: ['registry'] },
      metadata: { labels: { team: 'shop' } },
    });
    pods.forEach((pod) => expect(pod).toMatchObject({
      metadata: { labels: { team: 'shop' } },
      spec: {
        nodeSelector: { pool: 'data' }, priorityClassName: 'critical', imagePullSecrets: [{ name: 'registry' }],
        tolerations: expect.arrayContaining([expect.objectContaining({ key: 'data' })]),
      },
    }));
  });

  test('set zones, spread, annotations and the security context of the members only', () => {
    const [members, ...others] = podsOf({
      scheduling: { zones: ['a'], hostSpread: HostSpread.REQUIRED },
      metadata: { podAnnotations: { 'example.com/logs': 'json' } },
      security: { supplementalGroups: [4000], writableRoot: 'an extension writes to its own folder' },
    });
    expect(members).toMatchObject({
      metadata: { annotations: { 'example.com/logs': 'json' } },
      spec: { affinity: { nodeAffinity: expect.anything() }, securityContext: { supplementalGroups: [4000] } },
    });
    expect(members.spec.containers[0].securityContext.readOnlyRootFilesystem).toBe(false);
    const withoutApplyDigest = (pods: unknown) => JSON.stringify(pods, (key, value) => key === 'cdk8s-patterns/declared' ? undefined : value);
    expect(withoutApplyDigest(others)).toEqual(withoutApplyDigest(podsOf({}).slice(1)));
  });

  test.each(['user', 'group'])('reject a %s that doesn\'t own the data', (id) => {
    expect(() => podsOf({ security: { [id]: 1000 } })).toThrow(new Error(
      `[shop/orders] security.${id} must be 26, which owns the data in the image of postgresql, got 1000: leave it out, or set the user in the engine's image`));
  });
});

describe('deprecated names', () => {
});

describe('errors of independent props', () => {
  test.each<[string, Partial<ReplicatedDatabaseProps>, string[]]>([
    ['the cluster', { databases: [{ name: 'A' }, { name: 'B' }], storage: { size: Size.mebibytes(1) }, members: 2, imagePull: { secrets: ['X'] } },
      ['got \'A\'', 'got \'B\'', 'storage.size', 'members must', 'imagePull.secrets']],
    ['the engine and the groups', { engine: new MemoEngine(() => ({ image: 'memo', user: 0 })), scheduling: { priorityClass: 'X' } },
      ['engine.image', 'engine.user', 'scheduling.priorityClass']],
  ])('are reported together for %s', (_, props, problems) => {
    expect(() => aDatabase(aChart(), props)).toThrow(new RegExp(problems.join('.*\\n.*')));
  });
});
