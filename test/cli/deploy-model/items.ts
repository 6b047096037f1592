import type { KubeObject } from '../../../lib/analysis/objects';

/** The second image converts a volume to a format that the first can't read. */
export const IMAGES = ['3.13.9-alpine3.22', '3.13.18-alpine3.24'].map((tag) => `docker.io/library/python:${tag}`);
export const NO_PROGRAM = 'no-such-program';

/** A piece of a project. A `volume` is an app with a claim, which stops before its next version starts. */
export interface Item {
  readonly type: 'app' | 'volume' | 'Secret' | 'ConfigMap';
  readonly namespace: string;
  name: string;
  version: number;
  converts?: boolean;
  fault?: 'crash' | 'missing image';
}

export function objectsOf({ type, namespace, name, version, converts, fault }: Item): KubeObject[] {
  if (type === 'Secret' || type === 'ConfigMap') {
    return [{ apiVersion: 'v1', kind: type, metadata: { name, namespace }, data: { version: btoa(`${version}`) } }];
  }
  const metadata = { name, namespace, labels: { app: name.split('-')[0] } };
  const hasVolume = type === 'volume';
  const isMissing = fault === 'missing image';
  const container = {
    name: 'app',
    image: isMissing ? `missing.invalid/app:v${version}` : IMAGES[Number(hasVolume && Boolean(converts))],
    imagePullPolicy: isMissing ? 'Never' : 'IfNotPresent',
    command: fault === 'crash' ? [NO_PROGRAM] : ['sleep', '9999'],
    env: [{ name: 'VERSION', value: `${version}` }],
    ...hasVolume && { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  };
  const pod = {
    containers: [container],
    terminationGracePeriodSeconds: 0,
    automountServiceAccountToken: false,
    ...hasVolume && { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] },
  };
  const spec = {
    replicas: 1,
    selector: { matchLabels: { name } },
    template: { metadata: { labels: { name } }, spec: pod },
    ...hasVolume && { strategy: { type: 'Recreate' } },
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return [
    ...hasVolume ? [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: claim }] : [],
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec },
  ];
}

export const containerOf = (object?: KubeObject): any => object?.spec?.template?.spec.containers[0];

export const versionOf = (deployment: KubeObject): number => Number(containerOf(deployment).env[0].value);

export const isMissing = ({ image }: any): boolean => image.startsWith('missing.invalid/');

export function isBroken(object: KubeObject): boolean {
  const container = containerOf(object);
  return container !== undefined && (container.command[0] === NO_PROGRAM || !IMAGES.includes(container.image));
}

/** Returns all that differs between the versions of an object. */
export function contentOf(object?: KubeObject): string | undefined {
  const { image, command, env } = containerOf(object) ?? {};
  return object && [image, command, env?.[0].value, object.data?.version].filter(Boolean).join(' ');
}
