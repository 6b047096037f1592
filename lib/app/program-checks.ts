import type { ApiObject } from 'cdk8s';
import type { Construct } from 'constructs';
import { Check, quote } from '../core';
import { isUnmodified } from '../core/manifest';
import {
  MAX_SCRATCH_REQUEST, PodTemplate, ResolvedResources, Volumes, checkWorkingDir, warnOfReferences,
} from '../pod';
import { templateOf } from '../workload';
import type { ProgramProps } from './program-props';

/** Checks the props that are rendered as they are. */
export function checkProcessProps(check: Check, { workingDir, stdin, tty, shareProcessNamespace, readinessGates = [] }: ProgramProps): void {
  check.all(
    () => checkWorkingDir(check, 'workingDir', workingDir),
    () => check.each(Object.entries({ stdin, tty, shareProcessNamespace }), ([prop, value = false]) => check.boolean(prop, value)),
    () => check.list('readinessGates', readinessGates, (item, type) => check.qualifiedName(item, type)),
  );
}

/** For Jobs that would run again with a lower default. */
export function warnOfScratchRequest(check: Check, { scratch }: Volumes, { ephemeralStorageRequest }: ResolvedResources): void {
  if (ephemeralStorageRequest === undefined && scratch.toKibibytes() > MAX_SCRATCH_REQUEST.toKibibytes()) {
    check.warn('large-scratch-request',
      `its pods request all of their scratch volumes (${quote(scratch)}), and stay Pending unless a node has that much: set resources.ephemeralStorageRequest`);
  }
}

/** At synthesis, warns of each `$(NAME)` in the props that neither a prop, a connection nor a patch defines. */
export function checkReferences(scope: Construct, pod: PodTemplate, object: ApiObject): void {
  scope.node.addValidation({
    validate: () => {
      const names = pod.references;
      if (names.length === 0 || (isUnmodified(object) && pod.definesItsReferences)) {
        return [];
      }
      const { initContainers = [], containers = [] } = templateOf(object.toJson())?.spec ?? {};
      [...initContainers, ...containers].forEach((container) => warnOfReferences(scope, container, names));
      return [];
    },
  });
}
