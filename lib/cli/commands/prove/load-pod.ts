import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';
import type { KubeObject } from '../../../analysis/objects';
import { Instance, LEDGER, partOf, wantOf } from '../../databases';

/** The name of the load's Pod, ConfigMap and NetworkPolicy. */
export const LOAD = 'prove-load';
const PROGRAMS = join(__dirname, '../../../programs');
/** With room for two interpreters, which may be mysqlsh: one writes, and one reads the rows back. */
const RESOURCES = { requests: { cpu: '100m', memory: '256Mi' }, limits: { cpu: '1', memory: '512Mi' } };

/** Returns a command of load.py. It uses the Python of the controller's image, which also has the SQL client. */
export function loadCommand(instance: Instance, action: 'write' | 'read'): string[] {
  const { command } = partOf(instance, 'Deployment', '-controller').spec.template.spec.containers[0];
  return [...command.slice(0, command.findIndex((word: string) => word.endsWith('/controller.py'))), '/load/load.py', action];
}

/** Returns the objects of a client that writes through the Service. It ends after `seconds`, also if this program is killed. */
export function loadObjects(instance: Instance, perSecond: number, seconds: number): KubeObject[] {
  const { metadata: { name: host, namespace }, spec: { ports: [{ name: protocol, port }] } } = partOf(instance, 'Service', `-${instance.product.service}`);
  const { psql, databases: [{ name: database, owner: user, secretName }] } = wantOf(instance);
  const { name: product, settings: own } = instance.product;
  const settings =
    { product, host, port, protocol, database, user, psql, perSecond, ledger: LEDGER, ...own?.(instance.objects) };
  const labels = { 'app.kubernetes.io/instance': instance.name, 'app.kubernetes.io/component': 'load' };
  const metadata = { name: LOAD, namespace, labels };
  const ingress = [{ from: [{ podSelector: { matchLabels: labels } }], ports: [{ port }] }];
  const spec = { podSelector: partOf(instance, 'StatefulSet').spec.selector, ingress };
  // a policy would isolate members that have none
  const hasPolicy = instance.objects.some(({ kind }) => kind === 'NetworkPolicy');
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { ...programs(), 'settings.json': JSON.stringify(settings) } },
    ...hasPolicy ? [{ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata, spec }] : [],
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...podSpec(instance, secretName), activeDeadlineSeconds: seconds } },
  ];
}

/** The files of the subpackage `prove`, as loader.py expects them. The command doesn't load the library for them. */
function programs(): { [file: string]: string } {
  const read = (path: string): string => readFileSync(join(PROGRAMS, path), 'utf8');
  const modules = readdirSync(join(PROGRAMS, 'cdk8s_patterns/prove')).filter((file) => !file.startsWith('_') && file.endsWith('.py'));
  return {
    'cdk8s_patterns.py': read('loader.py'),
    'load.py': 'import cdk8s_patterns\ncdk8s_patterns.load(globals(), \'prove.load\')\n',
    ...Object.fromEntries(modules.map((file) => [`prove.${file}`, read(`cdk8s_patterns/prove/${file}`)])),
  };
}

/** The cluster admits and schedules the controller, so the load has the same image, user and nodes. */
function podSpec(instance: Instance, secretName: string): object {
  const controller = partOf(instance, 'Deployment', '-controller').spec.template.spec;
  const { serviceAccountName, securityContext, nodeSelector, tolerations, imagePullSecrets, containers: [main] } = controller;
  return {
    serviceAccountName, securityContext, nodeSelector, tolerations, imagePullSecrets,
    affinity: { nodeAffinity: controller.affinity?.nodeAffinity },
    automountServiceAccountToken: false,
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 1,
    containers: [{
      name: 'load',
      image: main.image,
      imagePullPolicy: main.imagePullPolicy,
      securityContext: main.securityContext,
      command: loadCommand(instance, 'write'),
      resources: RESOURCES,
      volumeMounts: [{ name: 'load', mountPath: '/load', readOnly: true }, { name: 'tmp', mountPath: '/tmp' }],
    }],
    volumes: [
      { name: 'load', projected: { sources: [{ configMap: { name: LOAD } }, { secret: { name: secretName, items: [{ key: 'password', path: 'password' }] } }] } },
      { name: 'tmp', emptyDir: {} },
    ],
  };
}
