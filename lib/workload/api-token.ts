import type { k8s } from 'cdk8s-plus-28';

/** The standard path of the ServiceAccount token. In the pod of an app, only the library's containers mount it. */
export const TOKEN_PATH = '/var/run/secrets/kubernetes.io/serviceaccount';
const TOKEN_SECONDS = 3607;

/** The sources of a ServiceAccount token volume. The generated types spell `downwardAPI` differently. */
export function tokenSources(): k8s.VolumeProjection[] {
  const items = [{ path: 'namespace', fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.namespace' } }];
  const namespace: object = { downwardAPI: { items } };
  return [
    { serviceAccountToken: { path: 'token', expirationSeconds: TOKEN_SECONDS } },
    { configMap: { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'ca.crt' }] } },
    namespace,
  ];
}
