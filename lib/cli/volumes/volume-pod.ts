import { randomBytes } from 'crypto';
import {
  AWAIT_FILES, KubeObject, PYTHON_IMAGE, RESTRICTED, asOwner, ownersIn, podTemplateOf, volumeOfClaim,
} from '../../analysis/objects';
import { entryPoints, withImports } from '../../pod/config';
import { CONTAINER, IDLE_SECONDS, PodObjects, RUN } from '../stores';
import type { Claim } from './claim';

/** The paths of the volume and of the programs in the pod. */
export const [FILES, PROGRAMS] = ['/volumes/0', '/etc/archive'];
const IDLE = 'import os, signal; signal.signal(signal.SIGTERM, lambda *_: os._exit(0)); signal.pause()';
const RESOURCES = {
  requests: { 'cpu': '100m', 'memory': '64Mi', 'ephemeral-storage': '16Mi' },
  limits: { 'cpu': '1', 'memory': '512Mi', 'ephemeral-storage': '64Mi' },
};
const FOLDER_LABEL = 'folder.cdk8s-patterns/';

/** Returns an idle pod with a volume, as the owner of its files. It has no network, and waits for a restore. */
export function volumePod(claim: Claim, writes: boolean, givenImage?: string): PodObjects {
  const name = `${claim.name.slice(0, 48)}-files-${randomBytes(3).toString('hex')}`;
  const { owner, template: { metadata, spec: app } } = ownerOf(claim);
  const gate = app.initContainers?.find((one: any) => one.name === AWAIT_FILES);
  const files = { name: 'files', mountPath: FILES, readOnly: !writes };
  const common =
    { image: givenImage ?? gate?.image ?? PYTHON_IMAGE, securityContext: RESTRICTED, resources: RESOURCES };
  const spec = {
    automountServiceAccountToken: false, enableServiceLinks: false,
    restartPolicy: 'Never', activeDeadlineSeconds: IDLE_SECONDS, terminationGracePeriodSeconds: 1,
    imagePullSecrets: app.imagePullSecrets, ...placement(claim, app),
    securityContext: { seccompProfile: { type: 'RuntimeDefault' } },
    initContainers: gate && [{
      ...common, name: AWAIT_FILES, volumeMounts: [files],
      command: gate.command.filter((word: string) => !word.startsWith('/volumes/') || word === FILES),
    }],
    containers: [{
      ...common, name: CONTAINER, command: ['python3', '-ISc', IDLE],
      volumeMounts: [files, { name: 'programs', mountPath: PROGRAMS, readOnly: true }],
    }],
    volumes: [
      { name: 'files', persistentVolumeClaim: { claimName: claim.name } },
      { name: 'programs', configMap: { name } },
    ],
  };
  // the pods that share the folder follow it, and the hooks of backups leave it out
  const shared = Object.entries(metadata.labels).filter(([key]) => key === FOLDER_LABEL + claim.name);
  const labels = { [RUN]: name };
  return {
    pod: {
      apiVersion: 'v1', kind: 'Pod', spec: asOwner(spec, owner, app),
      metadata: { name, labels: { ...Object.fromEntries(shared), 'app.kubernetes.io/component': 'backup', ...labels } },
    },
    parts: [{
      apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name, labels },
      spec: { podSelector: { matchLabels: labels }, policyTypes: ['Ingress', 'Egress'] },
    }, {
      apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels }, data: withImports(entryPoints('archive')),
    }],
  };
}

function ownerOf({ name, users }: Claim): { owner: ReturnType<typeof ownersIn>[0]; template: any } {
  const owners = (readers: boolean) => users.flatMap((user: KubeObject) => {
    const template = podTemplateOf(user)!;
    return ownersIn(template.spec, [volumeOfClaim(user, template.spec, name)!], readers)
      .map((owner) => ({ owner, template }));
  });
  return owners(false).find(({ owner }) => owner.runAsUser === 0) ?? owners(false)[0] ?? owners(true)[0];
}

function placement({ pods, isShared }: Claim, { nodeSelector, tolerations, affinity }: any): object {
  const nodes = [...pods]
    .sort((a, b) => Number(!!a.metadata.deletionTimestamp) - Number(!!b.metadata.deletionTimestamp))
    .flatMap(({ spec }) => spec.nodeName ?? []);
  const term = { matchFields: [{ key: 'metadata.name', operator: 'In', values: nodes.slice(0, 1) }] };
  const nodeAffinity = isShared || nodes.length === 0 ? affinity?.nodeAffinity
    : { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [term] } };
  return { nodeSelector, tolerations, affinity: nodeAffinity && { nodeAffinity } };
}
