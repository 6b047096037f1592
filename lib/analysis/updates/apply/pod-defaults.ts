import { containersOf, isMap } from '../../objects';

const POD = { dnsPolicy: 'ClusterFirst', restartPolicy: 'Always', schedulerName: 'default-scheduler', terminationGracePeriodSeconds: 30 };
const CONTAINER = { terminationMessagePath: '/dev/termination-log', terminationMessagePolicy: 'File' };
const PROBE = { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 };

/** Sets the missing fields of a map, if the map exists. */
export function fill(target: unknown, defaults: object): void {
  if (isMap(target)) {
    Object.entries(defaults).filter(([key, value]) => target[key] === undefined && value !== undefined).forEach(([key, value]) => {
      target[key] = value;
    });
  }
}

/** Adds the defaults to the `spec` of a pod template. @see https://github.com/kubernetes/kubernetes/blob/master/pkg/apis/core/v1/defaults.go */
export function fillPod(pod: any): void {
  fill(pod, { ...POD, securityContext: {}, serviceAccountName: pod.serviceAccount });
  pod.serviceAccount = pod.serviceAccountName;
  containersOf(pod).forEach(fillContainer);
  pod.volumes?.forEach(fillVolume);
}

function fillContainer(container: any): void {
  const { image = '', ports, env, livenessProbe, readinessProbe, startupProbe, lifecycle } = container;
  const probes = [livenessProbe, readinessProbe, startupProbe];
  fill(container, { ...CONTAINER, imagePullPolicy: /^[^:]*$|:latest(@|$)/.test(image.split('/').pop()) ? 'Always' : 'IfNotPresent' });
  ports?.forEach((port: any) => fill(port, { protocol: 'TCP' }));
  env?.forEach(({ valueFrom }: any) => fillFieldSource(valueFrom));
  probes.forEach((probe) => fill(probe, PROBE));
  [...probes, lifecycle?.postStart, lifecycle?.preStop].forEach((handler) => fill(handler?.httpGet, { path: '/', scheme: 'HTTP' }));
}

function fillFieldSource(source: any): void {
  fill(source?.fieldRef, { apiVersion: 'v1' });
  fill(source?.resourceFieldRef, { divisor: '0' });
  fill(source?.fileKeyRef, { optional: false });
}

function fillVolume(volume: any): void {
  fill(volume, Object.keys(volume).length === 1 ? { emptyDir: {} } : {});
  [volume.configMap, volume.secret, volume.downwardAPI, volume.projected].forEach((files) => fill(files, { defaultMode: 0o644 }));
  fill(volume.ephemeral?.volumeClaimTemplate?.spec, { volumeMode: 'Filesystem' });
  for (const source of volume.projected?.sources ?? [volume]) {
    fill(source.serviceAccountToken, { expirationSeconds: 3600 });
    source.downwardAPI?.items?.forEach(fillFieldSource);
  }
}
