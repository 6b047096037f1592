import { BootstrapJob } from '../../../lib';
import { ProbeWatch, chartsOf, managerOf, releasedReplicas, startOrder } from '../../../lib/cli/releases/rules';
import type { Status } from '../../../lib/cli/progress/diagnosis';
import { ObjectSet } from '../../../lib/analysis/objects';
import { aDatabase, aWebApp, aWorker } from '../../given';
import { NOTHING, clusterAfter, manifestsOf, namesOf } from './given';

const WEB = manifestsOf((chart) => aWebApp(chart));
const NAMESPACE = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } };

test.each([
  ['front.k8s.yaml', 'front'], ['0001-front.k8s.yaml', 'front'], ['app.k8s.yaml', 'shop'], ['v2.yaml', 'shop'], ['standard input', 'shop'],
])('the objects in %s are the chart %s', (file, name) => {
  const objects = [NAMESPACE, ...WEB];
  const files = new Map(objects.map((object) => [object, [`/dist/${file}`]]));

  expect(chartsOf({ files, roots: ['/dist'], namespace: 'default' }, []).charts).toMatchObject([{ name, namespace: 'shop', objects }]);
});

test.each([
  [{ annotations: { 'meta.helm.sh/release-name': 'a' } }, 'Helm'],
  [{ labels: { 'kustomize.toolkit.fluxcd.io/name': 'a' } }, 'Flux'],
  [{ annotations: { 'argocd.argoproj.io/tracking-id': 'a' } }, 'Argo CD'],
  [{ managedFields: [{ manager: 'argocd-controller' }] }, 'Argo CD'],
  [{ annotations: { 'helm.sh/resource-policy': 'keep' } }, undefined],
])('the manager of an object with %j is %s', (metadata, tool) => {
  expect(managerOf({ ...NAMESPACE, metadata })?.split(' (')[0]).toBe(tool);
});

test('only new clients of a database, and their clients, wait for it', () => {
  const manifests = manifestsOf((chart) => {
    const api = aWebApp(chart, { autoscaling: { maxReplicas: 9 } });
    api.connectTo(aDatabase(chart));
    aWebApp(chart, {}, 'front').connectTo(api);
    aWorker(chart);
  });
  const { servers, clients } = startOrder(manifests, NOTHING);

  expect(namesOf(clients)).toEqual(['Deployment api', 'Deployment front', 'HorizontalPodAutoscaler api']);
  expect(namesOf(servers)).toEqual(expect.arrayContaining(['StatefulSet orders', 'Deployment orders-controller']));
  expect(startOrder(manifests, clusterAfter(manifests))).toEqual({ servers: [], clients: [] });
});

test('the launcher of a BootstrapJob waits for the database of its template', () => {
  const manifests = manifestsOf((chart) => new BootstrapJob(chart, 'seed', { image: 'ghcr.io/acme/seed:1.0.0' }).connectTo(aDatabase(chart)));

  expect(namesOf(startOrder(manifests, NOTHING).clients)).toEqual(['Job seed-launch']);
});

test('replicas is released only when an autoscaler takes it over', () => {
  const scaled = manifestsOf((chart) => aWebApp(chart, { autoscaling: { maxReplicas: 9 } }));

  expect([[WEB, scaled], [scaled, scaled], [scaled, WEB]].map(([old, next]) => releasedReplicas(next, clusterAfter(old)).length)).toEqual([1, 0, 0]);
});

test.each([
  ['Readiness probe failed: HTTP probe failed with statuscode: 503', 5, 25],
  ['Startup probe failed: HTTP probe failed with statuscode: 500', 5, 25],
  ['Readiness probe failed: HTTP probe failed with statuscode: 503', 60, 120],
  ['Readiness probe failed: HTTP probe failed with statuscode: 503', undefined, undefined],
  ['Startup probe failed: HTTP probe failed with statuscode: 503', 5, undefined],
  ['Startup probe failed: connect: connection refused', 5, undefined],
])('"%s", of an app that started in %s s before, fails the update after %s s', (message, start, expected) => {
  const at = (seconds: number) => new Date(1e12 + seconds * 1000).toISOString();
  const previous = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...WEB[0].metadata, ownerReferences: [{ kind: 'ReplicaSet' }] },
    status: { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: at(start ?? 0) }], containerStatuses: [{ state: { running: { startedAt: at(0) } } }] },
  };
  const diagnoses = [{ state: 'waiting', object: 'Pod new', evidence: [message] }];
  const status = { constructs: [{ namespace: 'shop', name: 'api', diagnoses }] } as Status;
  const watch = new ProbeWatch(new ObjectSet(start ? [previous] : []), 25);

  expect([...Array(300).keys()].find((second) => watch.judge(status, second * 1000).state === 'failed')).toBe(expected);
});
