import { NAMESPACE, apply, discardNamespaces, get, kubectl, list } from '../helpers/cluster';
import { CLIENT, LOAD_LABELS, installPrograms, startPod } from '../helpers/load';
import { deleteObjects, installStoreSecret, newPrefix } from '../helpers/object-store';
import { Browser } from '../recipes/browser';
import { PYTHON } from '../recipes/deploy';
import { GROUPS, addGroup, signIn } from '../recipes/django-admin';
import { HOST, Project } from './project';

/** Creates the Secrets of the project, and a client in place of the ingress controller. */
export async function furnishNamespace(): Promise<void> {
  await installStoreSecret();
  await kubectl(['create', 'secret', 'generic', 'settings', '--from-literal=DJANGO_SECRET_KEY=only-for-this-test']);
  const podSelector = { matchLabels: { 'app.kubernetes.io/instance': 'web' } };
  const spec = { podSelector, ingress: [{ from: [{ podSelector: { matchLabels: LOAD_LABELS } }] }] };
  const metadata = { name: 'e2e' };
  await apply(JSON.stringify({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec }));
  await installPrograms();
  await startPod(CLIENT, ['sleep', '86400'], { labels: LOAD_LABELS, image: PYTHON });
}

/** A project whose production stage another tool than `deploy` applies. */
export class RunningProject extends Project {
  private readonly browser = new Browser('web', HOST);
  private readonly prefix = newPrefix();

  /** Registers the hook that removes it. */
  public constructor() {
    super();
    afterAll(async () => {
      if (process.env.E2E_KEEP) return;
      await discardNamespaces();
      await this.type('npm run synth && kubectl delete --ignore-not-found -f dist/production');
      await deleteObjects(this.prefix);
      this.remove();
    });
  }

  public async prepare(): Promise<void> {
    await this.create(this.prefix);
    await furnishNamespace();
  }

  public async addFirstRow(): Promise<void> {
    await signIn(this.browser, 'web');
    await addGroup(this.browser, 'first-group');
  }

  public async expectRelease(): Promise<void> {
    const query = `select count(*) from django_migrations where name like '0012%'`;
    const shell = `npx --no-install cdk8s-patterns shell database -n ${NAMESPACE} -- -Atc "${query}"`;
    expect(await this.type(shell)).toMatch(/^1\n/);
    expect(await kubectl(['exec', 'deployment/web', '--', 'printenv', 'RELEASE'])).toBe('2\n');
    expect(await this.browser.get(GROUPS)).toContain('first-group');
  }

  public async expectDataKept(): Promise<void> {
    const objects = [await get(`namespace/${NAMESPACE}`), ...await list('persistentvolumeclaims')];
    expect(objects.map(({ metadata }) => metadata.deletionTimestamp)).toEqual(Array(7).fill(undefined));
  }
}
