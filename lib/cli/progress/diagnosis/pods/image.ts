import { isOfMembers } from '../../../../analysis/objects';
import { Diagnosis, Solution, failedIf } from '../diagnosis';
import { isApp, setProp } from '../solutions';
import { ContainerContext, containerEvents } from './pod-state';

const PULL_ERRORS = ['ErrImagePull', 'ImagePullBackOff', 'InvalidImageName', 'ErrImageNeverPull'];
const DENIED = /unauthorized|forbidden|denied|authorization failed|authentication required|no basic auth/i;
const NOT_FOUND = /not found|manifest unknown|name unknown|no match for platform|no matching manifest|invalid reference|not present/i;
const OVERLOADED = /QPS exceeded|too ?many ?requests|rate limit|\b50[0234] [A-Z]|context canceled|unexpected EOF|connection reset/i;

/** Diagnoses a container whose image can't be pulled. */
export function imageProblem(context: ContainerContext): Diagnosis | undefined {
  const { container: { image }, status: { state } } = context;
  if (!PULL_ERRORS.includes(state?.waiting?.reason)) {
    return undefined;
  }
  const attempts = containerEvents(context, 'Failed').filter(({ message }) => /^Failed to pull/.test(message));
  const reported: string = attempts[0]?.message ?? state.waiting.message ?? '';
  const evidence = [reported];
  // the name of an image may have any word
  const error = reported.replace(/"[^"]*"/g, '').split(image).join('');
  if (OVERLOADED.test(error)) {
    return { state: 'waiting', cause: 'registry-overloaded', message: `the kubelet repeats the pull of ${image}`, evidence };
  }
  if (DENIED.test(error)) {
    const solutions = [
      setProp(context, 'imagePull', '{ secrets: [\'registry\'] }', 'name a Secret from "kubectl create secret docker-registry registry"'),
      otherImage(context, 'check the name: registries also deny a repository that doesn\'t exist'),
    ];
    const isCurrent = attempts.length === 0 || context.view.isCurrent(attempts[0]);
    return { state: failedIf(isCurrent), cause: 'pull-denied', message: `the registry denies the pull of ${image}`, evidence, solutions };
  }
  if (NOT_FOUND.test(error)) {
    const solutions = [otherImage(context, 'correct the name or the tag, or push the image for the architecture of the nodes')];
    return { state: 'failed', cause: 'image-not-found', message: `the image ${image} doesn't exist`, evidence, solutions };
  }
  return {
    state: failedIf(attempts.length > 1 || attempts[0]?.count > 1),
    cause: 'pull-failed',
    message: `the node can't pull ${image}`,
    evidence,
    solutions: [otherImage(context, 'correct the name, or use a registry that the nodes reach')],
  };
}

function otherImage(context: ContainerContext, advice: string): Solution {
  if (isApp(context.workload)) {
    return setProp(context, 'image', '\'<registry>/<name>:<tag>\'', advice);
  }
  return isOfMembers(context.workload) ? { prop: 'engine', advice: `${advice}: the engine's version and image select it` } : { advice };
}
