import type { CommandResult } from '../../../lib/cli/system/process';

const aVolume = (name: string, namespace: string) => ({
  metadata: { name, uid: name, annotations: { 'pv.kubernetes.io/provisioned-by': 'disk' } },
  spec: { storageClassName: 'disk', persistentVolumeReclaimPolicy: 'Retain', claimRef: { namespace, name: 'data-orders-0', uid: name } },
});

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
    const call = args.slice(2).join(' ');
    expect(args.slice(0, 2)).toEqual(['--context=simulated', '--namespace=test']);
    this.calls.push(call);
    this.write();
    if (this.rejects.test(`${call} ${input}`)) {
      return { code: 1, stdout: '', stderr: 'denied <b>|\u001b[2J' };
    }
    const response = this.respond(call, input) ?? '';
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
      'get namespace': () => this.content && 'namespace/test',
      'api-resources': () => 'events\nwidgets.acme.io\n',
      'get widgets.acme.io ': () => this.content!.join('\n'),
      'get storageclasses': () => [{ metadata: { name: 'disk' }, reclaimPolicy: 'Retain' }],
      '--selector': () => 'No resources found\n',
      'get pvc': () => [],
      'get persistentvolumes': () => this.volumes,
      'get persistentvolumeclaim/': () => this.pausedUntil,
      'get statefulsets,pods': () => ['primary', 'replica', 'replica'].map((role, i) => ({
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
