import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { NAMESPACE, OUTSIDE, kubectl } from '../helpers/cluster';
import { kubeconfigOf } from './account';
import { freePort, startProgram } from './processes';
import type { Repository } from './repository';
import { Tool, create, documented, installDefinitions } from './tool';

/** The folder of `.ci/provide argo-cd`. Without it, the cluster has Argo CD. */
const FOLDER = process.env.E2E_ARGO_CD;
const namespace = FOLDER ? OUTSIDE : 'argocd';
const TIMEOUT = 'controller.sync.timeout.seconds';

const named = (name: string) => ({ name, namespace, labels: { 'app.kubernetes.io/part-of': 'argocd' } });
const configure = (name: string, data: object) =>
  kubectl(['-n', namespace, 'patch', 'configmap', name, '--type=merge', '-p', JSON.stringify({ data })]);

async function startOnThisMachine(folder: string, repository: Repository, syncTimeout: string): Promise<void> {
  const everything = {
    sourceRepos: ['*'],
    destinations: [{ server: '*', namespace: '*' }],
    clusterResourceWhitelist: [{ group: '*', kind: '*' }],
  };
  // of the exclusions in Argo CD's own manifests, those that change often
  const exclusions = [{ apiGroups: ['*'], kinds: ['Endpoints', 'EndpointSlice', 'Lease'] }];
  const data = { 'resource.exclusions': JSON.stringify(exclusions) };
  await installDefinitions(folder);
  await create([
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: named('argocd-cm'), data },
    { apiVersion: 'v1', kind: 'Secret', metadata: named('argocd-secret'), stringData: { 'server.secretkey': 'test' } },
    { apiVersion: 'argoproj.io/v1alpha1', kind: 'AppProject', metadata: named('default'), spec: everything },
  ]);
  const scratch = join(repository.folder, '.git/argo-cd');
  mkdirSync(scratch);
  const [program, cache, repositories] = [join(folder, 'argo-cd'), await freePort(), await freePort()];
  const env = {
    PATH: `${folder}/tools/bin:${process.env.PATH}`,
    KUBECONFIG: await kubeconfigOf('argocd-application-controller', repository),
    TMPDIR: scratch,
    GOGC: '400',
    REDIS_SERVER: `127.0.0.1:${cache}`,
    ARGOCD_FAKE_IN_CLUSTER: 'true',
    ARGOCD_GPG_ENABLED: 'false',
    ARGOCD_ASK_PASS_SOCK: join(scratch, 'ask-pass'),
  };
  startProgram('valkey', ['valkey-server', '--bind', '127.0.0.1', '--port', String(cache), '--save', ''], env);
  startProgram('repo-server', [
    program, 'argocd-repo-server', '--disable-tls',
    '--address=127.0.0.1', `--port=${repositories}`, '--metrics-address=127.0.0.1', '--metrics-port=0',
  ], env);
  startProgram('application-controller', [
    program, 'argocd-application-controller', `--namespace=${namespace}`, `--sync-timeout=${syncTimeout}`,
    `--repo-server=127.0.0.1:${repositories}`, '--repo-server-plaintext', '--metrics-port=0', '--loglevel=warn',
  ], env);
}

async function restartInCluster(syncTimeout: string): Promise<void> {
  await configure('argocd-cmd-params-cm', { [TIMEOUT]: syncTimeout });
  for (const verb of ['restart', 'status']) {
    await kubectl(['-n', namespace, 'rollout', verb, 'statefulset/argocd-application-controller'], { seconds: 300 });
  }
}

/** `forWaves`: with the manual's timeout for syncs. */
export const argoCd = ({ forWaves = false } = {}): Tool => ({
  name: 'argo-cd',
  resource: 'applications.argoproj.io',
  namespace,
  fieldManager: 'argocd-controller',
  pollSeconds: 180,
  heading: 'The Application',
  async start(repository) {
    const timeout = forWaves ? documented(this, 'Sync waves')[0].data[TIMEOUT] : '0';
    await (FOLDER ? startOnThisMachine(FOLDER, repository, timeout) : restartInCluster(timeout));
    await configure('argocd-cm', documented(this, 'Health of databases and brokers')[0].data);
  },
  async notify() {
    const refresh = 'argocd.argoproj.io/refresh=normal';
    await kubectl(['-n', namespace, 'annotate', '--overwrite', this.resource, NAMESPACE, refresh]);
  },
  isHealthy: ({ sync, health }, revision) =>
    sync?.revision === revision && sync.status === 'Synced' && health.status === 'Healthy',
  comparedAt: (status) => status.reconciledAt,
});
