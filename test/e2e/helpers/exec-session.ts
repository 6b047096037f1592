import { ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';

interface PendingCall {
  readonly resolve: (answer: any) => void;
  readonly reject: (error: Error) => void;
}

/**
 * Requests to the program in a pod, through one long-running `kubectl exec`: one process for each request would need more CPU than the load.
 * When the process exits, pending requests fail, and the next request starts another.
 */
export class ExecSession {
  private child?: ChildProcessWithoutNullStreams;
  private readonly open = new Map<number, PendingCall>();
  private calls = 0;

  constructor(private readonly pod: string, private readonly namespace: string) {}

  async call<T>(action: string, parameters: string[], seconds: number): Promise<T> {
    this.child ??= this.start();
    const { child } = this;
    const id = ++this.calls;
    const answer = new Promise<T>((resolve, reject) => this.open.set(id, { resolve, reject }));
    const timer = setTimeout(() => child.kill(), seconds * 1000);
    child.stdin.write(`${JSON.stringify({ id, action, parameters })}\n`);
    try {
      return await answer;
    } finally {
      clearTimeout(timer);
      this.open.delete(id);
    }
  }

  close(): void {
    this.child?.kill();
  }

  private start(): ChildProcessWithoutNullStreams {
    const child = spawn(process.env.KUBECTL ?? 'kubectl', ['exec', '-i', '-n', this.namespace, this.pod, '--', 'node', '/load/control.js']);
    let stderr = '';
    child.stderr.on('data', (chunk) => { stderr = `${stderr}${chunk}`.slice(-500); });
    createInterface({ input: child.stdout }).on('line', (line) => {
      const { id, answer, error } = JSON.parse(line);
      const pending = this.open.get(id);
      if (error === undefined) pending?.resolve(answer);
      else pending?.reject(new Error(`${this.pod}: ${error}`));
    });
    const end = (why: string): void => {
      if (this.child === child) this.child = undefined;
      for (const pending of this.open.values()) pending.reject(new Error(`${this.pod} doesn't respond: ${why} ${stderr.trim()}`));
    };
    child.on('error', (error) => end(error.message));
    child.on('close', (code) => end(`exit ${code}`));
    child.stdin.on('error', () => {}); // the exit of the process is reported by `close`
    // an open session doesn't keep jest from exiting
    child.unref();
    for (const stream of [child.stdin, child.stdout, child.stderr]) (stream as unknown as Socket).unref();
    return child;
  }
}
