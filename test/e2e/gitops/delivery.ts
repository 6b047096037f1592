import { NAMESPACE, kubectl, run, waitFor } from '../helpers/cluster';
import { follow, stopPrograms } from './processes';
import { Repository } from './repository';
import { Tool, create, documented } from './tool';

export const SECONDS = 900;
const KINDS = 'all,configmaps,networkpolicies,poddisruptionbudgets,roles,rolebindings,serviceaccounts';

/** A repository, and a tool that applies it with the objects of the manual. */
export class Delivery {
  public readonly repository = new Repository();
  /** Each status that the tool has reported since the last commit. A watch misses none, however short it lasts. */
  public reports: any[] = [];
  private committedAt = 0;
  private exists = false;

  /** Registers the hooks that start and stop the tool. */
  public constructor(public readonly tool: Tool) {
    beforeAll(async () => {
      await this.repository.start();
      await tool.start(this.repository);
      const watch = [`--field-selector=metadata.name=${NAMESPACE}`, '--watch', '-o', 'jsonpath={.status}{"\\n"}'];
      follow(['-n', tool.namespace, 'get', tool.resource, ...watch], (line) => {
        this.reports.push(JSON.parse(line || '{}'));
      });
    });
    afterAll(async () => {
      // the finalizers need the controller
      await (process.env.E2E_KEEP ? Promise.resolve() : this.remove()).finally(stopPrograms);
      this.repository.stop();
    });
  }

  /** Modifies the objects of the manual. */
  public adapt = (objects: any[]): any[] => objects;

  public get secondsSinceCommit(): number {
    return Math.round((Date.now() - this.committedAt) / 1000);
  }

  public get wasHealthy(): boolean {
    return this.reports.some((status) => this.tool.isHealthy(status, this.repository.revision));
  }

  public async commit(write: (dist: string) => void): Promise<void> {
    this.repository.commit(write);
    [this.reports, this.committedAt] = [[], Date.now()];
    if (!this.exists) await create(this.objects());
    this.exists = true;
    await this.tool.notify(this.repository);
  }

  /** Waits until the tool reports the commit as healthy, and expects that `status` agrees at once. */
  public async expectHealthy(source = [this.repository.dist]): Promise<void> {
    await this.expectReport('a healthy commit', () => this.wasHealthy);
    const { code, stdout, stderr } = await this.status(source);
    expect(code && stdout + stderr).toBe(0);
  }

  public expectMessage(message: RegExp): Promise<void> {
    return this.expectReport(String(message), () => message.test(JSON.stringify(this.reports)));
  }

  public status(args: string[]) {
    return run(process.execPath, [process.env.E2E_CLI!, 'status', '-n', NAMESPACE, ...args], { seconds: SECONDS });
  }

  /** For each object, the time at which the tool last changed it. */
  public async changes(): Promise<string[]> {
    const { items } = JSON.parse(await kubectl(['get', KINDS, '--show-managed-fields', '-o', 'json']));
    return items.flatMap(({ kind, metadata: { name, managedFields = [] } }: any) => managedFields
      .filter(({ manager }: any) => manager === this.tool.fieldManager)
      .map(({ time }: any) => `${kind} ${name} ${time}`));
  }

  /** Deletes the Application or the Kustomizations, as their removal from a parent does. */
  public async remove(): Promise<void> {
    const names = this.objects().map(({ kind, metadata }) => `${kind}/${metadata.name}`);
    await kubectl(['-n', this.tool.namespace, 'delete', '--ignore-not-found', ...names], { seconds: SECONDS });
    this.exists = false;
  }

  public print(what: string): void {
    process.stdout.write(`e2e ${this.tool.name}: ${what}, ${this.secondsSinceCommit} s after the commit\n`);
  }

  private objects(): any[] {
    return this.adapt(documented(this.tool, this.tool.heading, this.repository.url));
  }

  private async expectReport(what: string, isThere: () => boolean): Promise<void> {
    await waitFor(what, SECONDS, async () => {
      const { conditions, health, sync, operationState } = this.reports[this.reports.length - 1] ?? {};
      if (!isThere()) throw new Error(JSON.stringify([conditions, health, sync?.status, operationState?.message]));
      return true;
    });
  }
}
