import type { ApiObject } from 'cdk8s';
import type { k8s } from 'cdk8s-plus-28';
import type { Construct } from 'constructs';
import { Check, atSynthesis } from '../core';
import { isUnmodified } from '../core/manifest';
import {
  PodTemplate, checkWorkingDir, warnOfReferences,
} from '../pod';
import { ProgramPodProps, templateOf } from '../workload';
import { warnOfFileCapability, warnOfReadOnlyImage } from './known-images';
import { warnOfListener, warnOfProcess } from './process-warnings';
import type { ProgramProps } from './program-props';

/** Checks the props that are rendered as they are. */
export function checkProcessProps(check: Check, { workingDir, stdin, tty, shareProcessNamespace, readinessGates = [] }: ProgramProps): void {
  check.all(
    () => checkWorkingDir(check, 'workingDir', workingDir),
    () => check.each(Object.entries({ stdin, tty, shareProcessNamespace }), ([prop, value = false]) => check.boolean(prop, value)),
    () => check.list('readinessGates', readinessGates, (item, type) => check.qualifiedName(item, type)),
  );
}

/** Warns of valid settings with which the containers of an app can't work. `shared`: the variables of its `config`. */
export function warnOfContainers(check: Check, props: ProgramProps, pods: ProgramPodProps, shared: k8s.EnvVar[]): void {
  if (props.security?.asBuilt === undefined) {
    warnOfReadOnlyImage(check, props);
  }
  for (const { image, sharesAll, writableRoot, ...sidecar } of props.sidecars ?? []) {
    if (image !== undefined && !sharesAll && (writableRoot ?? sidecar.asBuilt) === undefined) {
      warnOfReadOnlyImage(check, { image, ...sidecar });
    }
  }
  [pods.container, ...pods.helpers ?? []].forEach((container) => warnOfFileCapability(check, container));
  warnOfProcess(check, pods.container, shared);
  pods.helpers?.forEach((helper) => warnOfProcess(check, helper));
  if (pods.labels.pod['app.kubernetes.io/component'] === 'web') {
    warnOfListener(check, pods.container, shared);
  }
}

/** At synthesis, warns of each `$(NAME)` in the props that neither a prop, a connection nor a patch defines. */
export function checkReferences(scope: Construct, pod: PodTemplate, object: ApiObject): void {
  atSynthesis(scope, () => {
    const names = pod.references;
    if (names.length === 0 || (isUnmodified(object) && pod.definesItsReferences)) {
      return;
    }
    const { initContainers = [], containers = [] } = templateOf(object.toJson())?.spec ?? {};
    [...initContainers, ...containers].forEach((container) => warnOfReferences(scope, container, names));
  });
}
