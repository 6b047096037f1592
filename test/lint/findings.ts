/**
 * Checks objects for the most frequent findings of kube-score and checkov, and for the restricted Pod Security Standard. This is fast enough for
 * all combinations of props. `.ci/run --release` runs the linters themselves.
 */
export function findings(objects: any[]): string[] {
  return objects.filter((object) => podOf(object) !== undefined).flatMap((object) => {
    const labels = (object.spec.jobTemplate?.spec ?? object.spec).template.metadata.labels;
    const { metadata } = object;
    const pod = podOf(object);
    const containers: any[] = [...pod.containers, ...pod.initContainers ?? []];
    const isExempt = (check: string): boolean => Object.entries<string>(metadata.annotations ?? {}).some(([key, text]) =>
      (key === 'kube-score/ignore' && text.split(',').includes(check)) || (key.startsWith('checkov.io/skip') && text.startsWith(`${check}=`)));
    const policies = objects.filter(({ kind, spec }) => kind === 'NetworkPolicy' && selects(spec.podSelector.matchLabels, labels));
    return [
      ...unless(policies.some(({ spec }) => spec.policyTypes.length === 2 && spec.egress.length > 0), 'no NetworkPolicy for ingress and egress'),
      ...unless(pod.automountServiceAccountToken === false || isExempt('CKV_K8S_38'), 'API token without an exemption'),
      ...unless(pod.serviceAccountName !== undefined && pod.serviceAccountName !== 'default', 'default ServiceAccount'),
      ...unless(!(object.spec.replicas > 1) || objects.some(({ kind, spec }) => kind === 'PodDisruptionBudget' && selects(spec.selector.matchLabels, labels)), 'no PodDisruptionBudget'),
      ...unless(object.kind !== 'CronJob' || object.spec.startingDeadlineSeconds > 0, 'no startingDeadlineSeconds'),
      ...restricted(pod, containers.filter((container) => !isAsBuilt(container, isExempt))),
      ...containers.flatMap((container) => ofContainer(container, isExempt).map((finding) => `${container.name}: ${finding}`)),
      ...(isLongRunning(object) ? probes(pod.containers[0], isExempt) : []),
    ].map((finding) => `${object.kind} ${metadata.name}: ${finding}`);
  });
}

/** @see https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted */
function restricted(pod: any, containers: any[]): string[] {
  const { securityContext: own = {} } = pod;
  const users = containers.map(({ securityContext }) => ({ ...own, ...securityContext }));
  return [
    ...unless(users.every(({ runAsNonRoot, runAsUser }) => runAsNonRoot === true && runAsUser > 0) && own.seccompProfile?.type === 'RuntimeDefault',
      'pod security context isn\'t restricted'),
    ...unless([pod.hostNetwork, pod.hostPID, pod.hostIPC].every((shared) => shared !== true), 'shares a namespace of the node'),
    ...unless((pod.volumes ?? []).every((volume: any) => volume.hostPath === undefined), 'has a hostPath volume'),
  ];
}

/** Whether a container is exempt from the restricted standard, and within the baseline. */
function isAsBuilt({ securityContext = {} }: any, isExempt: (check: string) => boolean): boolean {
  const { runAsNonRoot, privileged, capabilities } = securityContext;
  return runAsNonRoot === false && privileged === false && !capabilities?.add && ['CKV_K8S_20', 'CKV_K8S_23', 'CKV_K8S_37'].every(isExempt);
}

function ofContainer({ securityContext = {}, resources = {}, image, imagePullPolicy }: any, isExempt: (check: string) => boolean): string[] {
  const { requests = {}, limits = {} } = resources;
  return [
    ...unless((securityContext.allowPrivilegeEscalation === false && String(securityContext.capabilities?.drop) === 'ALL')
      || isAsBuilt({ securityContext }, isExempt), 'container security context isn\'t restricted'),
    ...unless(securityContext.readOnlyRootFilesystem === true || isExempt('CKV_K8S_22'), 'writable root file system without an exemption'),
    ...unless(['cpu', 'memory', 'ephemeral-storage'].every((name) => name in requests && (name in limits || (name === 'cpu' && isExempt('CKV_K8S_11')))),
      'no resource requests or limits'),
    ...unless(/@sha256:|:(?!latest$)[\w.-]+$/.test(image), 'image without a version'),
    ...unless(image.includes('@sha256:') || isExempt('CKV_K8S_43'), 'image without a digest or an exemption'),
    ...unless(imagePullPolicy === 'Always' || isExempt('container-image-pull-policy'), 'imagePullPolicy isn\'t Always, without an exemption'),
  ];
}

function probes({ readinessProbe, livenessProbe }: any, isExempt: (check: string) => boolean): string[] {
  return [
    ...unless(readinessProbe !== undefined || isExempt('CKV_K8S_9'), 'no readiness probe'),
    ...unless(livenessProbe !== undefined || isExempt('CKV_K8S_8'), 'no liveness probe'),
    ...unless(readinessProbe === undefined || JSON.stringify(readinessProbe) !== JSON.stringify(livenessProbe), 'readiness and liveness probe are the same'),
  ];
}

function isLongRunning({ kind }: any): boolean {
  return kind === 'Deployment' || kind === 'StatefulSet';
}

function podOf({ spec }: any): any {
  return (spec?.jobTemplate?.spec ?? spec)?.template?.spec;
}

function selects(selector: { [label: string]: string }, labels: { [label: string]: string }): boolean {
  return Object.entries(selector).every(([label, value]) => labels[label] === value);
}

function unless(holds: boolean, finding: string): string[] {
  return holds ? [] : [finding];
}
