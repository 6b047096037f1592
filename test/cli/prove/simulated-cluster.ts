import type { CommandResult } from '../../../lib/cli/system/process';

const aVolume = (name: string, namespace: string) => ({
  metadata: { name, uid: name, annotations: { 'pv.kubernetes.io/provisioned-by': 'disk' } },
  spec: { storageClassName: 'disk', persistentVolumeReclaimPolicy: 'Retain', claimRef: { namespace, name: 'data-orders-0', uid: name } },
});

const RESOURCES = `events v1 true Event
namespaces v1 false Namespace
persistentvolumeclaims v1 true PersistentVolumeClaim
persistentvolumes v1 false PersistentVolume
pods v1 true Pod
statefulsets apps/v1 true StatefulSet
storageclasses storage.k8s.io/v1 false StorageClass
widgets acme.io/v1 true Widget`;

/** `path`: such as `widget.acme.io/a`. */
function objectCalled(path: string) {
  const [, kind, group, name] = /^(\w+)\.?(.*)\/(.*)/.exec(path)!;
  return { apiVersion: group ? `${group}/v1` : 'v1', kind, metadata: { name } };
}

/** Responds like kubectl, for the database `orders` in the namespace `test` with five writes per second. Needs fake timers. */
export class SimulatedCluster {
  public readonly calls: string[] = [];
  /** The objects of the namespace, if it exists. */
  public content?: string[];
  public volumes: any[] = [aVolume('of-the-original', 'shop'), aVolume('of-a-previous-user', 'test')];
  /** How long writes pause after a fault. */
  public pauseMs = 4000;
  /** The numbers that the database has lost. */
  public lost: number[] = [];
  /** The calls that fail. */
  public rejects = /^$/;
  public onFault = (): unknown => undefined;

  private readonly began = Date.now();
  private events = '';
  private logged = 0;
  private written = 0;
  private pausedUntil = 0;

  public async run(args: string[], input = ''): Promise<CommandResult> {
    const [context, ...rest] = args;
    const call = rest.filter((word) => word !== '--namespace=test').join(' ');
    expect(context).toBe('--context=simulated');
    // discovery has no namespace, and a request for single objects has theirs in its input
    expect(rest.includes('--namespace=test') || /^(api-resources|get --filename=-)/.test(call)).toBe(true);
    this.calls.push(call);
    this.write();
    if (this.rejects.test(`${call} ${input}`)) {
      return { code: 1, stdout: '', stderr: 'denied <b>|\u001b[2J' };
    }
    const response = this.respond(call.startsWith('get --filename') ? `get one ${JSON.parse(input).items[0].kind}` : call, input) ?? '';
    return { code: 0, stdout: Array.isArray(response) ? JSON.stringify({ items: response }) : String(response), stderr: '' };
  }

  private write(): void {
    for (; this.began + this.logged < Date.now(); this.logged += 200) {
      const events = this.logged < this.pausedUntil ? [['failed', 'no primary']] : [['sent'], ['acked', this.written++]];
      this.events += events.map((event) => `${JSON.stringify([this.logged, ...event])}\n`).join('');
    }
  }

  private respond(call: string, input: string): unknown {
    if (/^delete pod | (KILL|STOP) postgres/.test(call)) {
      this.pausedUntil = this.logged + this.pauseMs;
      this.onFault();
    }
    if (input.includes('"kind":"StatefulSet"')) {
      this.volumes.push(aVolume('new', 'test'));
    }
    this.volumes = this.volumes.filter(({ metadata }) => !call.startsWith(`patch persistentvolume ${metadata.name} `));
    const responses = {
      'get one Namespace': () => this.content ? [{ metadata: { name: 'test' } }] : [],
      'get one PersistentVolumeClaim': () => [{ metadata: { uid: this.pausedUntil } }],
      'api-resources': () => RESOURCES,
      'Widget.acme.io ': () => this.content!.map(objectCalled),
      'get StorageClass': () => [{ metadata: { name: 'disk' }, reclaimPolicy: 'Retain' }],
      '--selector': () => 'No resources found\n',
      'get PersistentVolumeClaim': () => [],
      'get PersistentVolume': () => this.volumes,
      'get StatefulSet.apps,Pod': () => ['primary', 'replica', 'replica'].map((role, i) => ({
        kind: 'Pod',
        metadata: { name: `orders-${i}`, labels: { role }, ownerReferences: [{ kind: 'StatefulSet' }] },
        status: { conditions: [{ type: 'Ready', status: 'True' }] },
      })),
      // the last line is still being written
      '-- tail': () => this.events.slice(Number(/\+(\d+)/.exec(call)![1]) - 1, -3),
      'load.py read': () => JSON.stringify({ numbers: [...Array(this.written).keys()].filter((number) => !this.lost.includes(number)) }),
    };
    return Object.entries(responses).find(([part]) => call.includes(part))?.[1]();
  }
}
