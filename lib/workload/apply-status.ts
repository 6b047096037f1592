import { ApiObject, Duration } from 'cdk8s';
import { DECLARATION, DECLARED, EXPANSION } from '../analysis/objects';
import { MAX_INT32, digest, tidy } from '../core';
import { changeLate } from '../core/manifest';
import { ContainerOptions, Probe } from '../pod';
import { ROLLING, ResolvedRollout } from './rollout';

/** The variable with the digest of an apply. It and the port are those of apply_status.py. */
const VARIABLE = 'CDK8S_PATTERNS_DECLARED';
const PORT = { name: 'applied', port: 18480 };
const WAVE = 'argocd.argoproj.io/sync-wave';

/** What a controller carries out. Its pod is ready when that is done, so that tools which wait for Deployments wait for it. */
export interface AwaitedApply {
  readonly statefulSet: ApiObject;
  /** Returns the declaration, given the patched pod template of the StatefulSet. Its volumes always belong to it. */
  readonly declaration: (template: unknown) => unknown;
}

/** A restore can take days. Kubernetes reads the largest number as no deadline. It stores no 0, which each apply would send again. */
export const WITHOUT_DEADLINE: ResolvedRollout = { ...ROLLING, minReadySeconds: 1, progressDeadlineSeconds: MAX_INT32 };

/** Returns a controller's container with the readiness probe that succeeds when the apply is done. */
export function withApplyProbe(container: ContainerOptions): ContainerOptions {
  const fieldRef = { apiVersion: 'v1', fieldPath: `metadata.annotations['${DECLARED}']` };
  return {
    ...container,
    env: [...container.env ?? [], { name: VARIABLE, valueFrom: { fieldRef } }],
    ports: [...container.ports ?? [], PORT],
    readiness: Probe.http('/', { port: PORT.port, period: Duration.seconds(3), timeout: Duration.seconds(10) }),
  };
}

/** Puts the digest of the declaration on the StatefulSet and on the pod template of its controller, after all patches. */
export function annotateDeclaration(controller: ApiObject, { statefulSet, declaration }: AwaitedApply): void {
  changeLate(statefulSet, (manifest) => {
    const sizes = manifest.metadata?.annotations?.[EXPANSION];
    annotate(manifest, DECLARATION, digest([declaration(manifest.spec?.template), manifest.spec?.volumeClaimTemplates, sizes]));
  });
  changeLate(controller, (manifest) => {
    const { annotations } = statefulSet.toJson().metadata;
    if (manifest.spec?.template) {
      annotate(manifest.spec.template, DECLARED, annotations[DECLARATION]);
    }
    // in an earlier wave, Argo CD would wait for the controller forever
    const wave = annotations[WAVE] ?? '0';
    if (Number(wave) > Number(manifest.metadata?.annotations?.[WAVE] ?? 0)) {
      annotate(manifest, WAVE, wave);
    }
  });
}

function annotate(owner: any, key: string, value: string): void {
  const annotations = { ...owner.metadata?.annotations, [key]: value };
  owner.metadata = tidy({ ...owner.metadata, annotations }, true);
}
