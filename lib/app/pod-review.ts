import type { Construct } from 'constructs';
import { Check } from '../core';
import type { PodTemplate, VolumeSource } from '../pod';
import type { Configuration } from '../pod/config';
import type { NetworkPolicy } from '../pod/network';
import type { ProgramPodProps } from '../workload';
import { checkBlockedAddresses } from './blocked-addresses';
import { checkAddresses } from './dead-addresses';
import { checkDefaultMemory } from './default-memory';
import { warnOfImageVolume } from './known-images';
import { warnOfLineEndings } from './line-endings';
import { checkCertificateFiles, checkNamedServices } from './reference-warnings';

/** The pods of an app, with all their settings. */
interface ReviewedPod {
  readonly pods: ProgramPodProps;
  readonly pod: PodTemplate;
  readonly policy: NetworkPolicy;
  /** The variables and files of all containers. */
  readonly configurations: Configuration[];
  /** The volumes of the main container, by path. */
  readonly volumes: Map<string, VolumeSource>;
  /** Whether the library has configured the main container, as for a `StaticSite`. */
  readonly isKnown: boolean;
}

/** Warns of settings that are valid by themselves, but contradict each other or the rest of the app. */
export function reviewPod(scope: Construct, { pods, pod, policy, configurations, volumes, isKnown }: ReviewedPod): void {
  const check = new Check(scope);
  const { container, helpers = [], labels } = pods;
  const isJob = labels.pod['app.kubernetes.io/component'] === 'job';
  const env = configurations.flatMap((one) => one.env);
  const texts = configurations.flatMap((one) => one.texts);
  checkNamedServices(scope, env, labels, policy);
  checkCertificateFiles(scope, isJob ? [] : configurations.flatMap(({ files }) => files));
  checkAddresses(scope, { pods, env, texts, policy });
  checkBlockedAddresses(scope, env, [container, ...helpers], policy);
  warnOfLineEndings(check, pod, texts, env);
  checkDefaultMemory(scope, isKnown ? helpers : [container, ...helpers]);
  if (isKnown || isJob) {
    return;
  }
  warnOfImageVolume(check, container, volumes);
}
