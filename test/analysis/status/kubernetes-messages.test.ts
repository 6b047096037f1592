// The messages of Kubernetes that no recording has. They follow the formats of its components.
import { statusOf } from '../../../lib/cli/progress/diagnosis';
import { diagnosisOf, running, unready } from './failing-app';
import { readRecording } from './recording';

test.each<[string, string, string, RegExp]>([
  ['quota', 'Internal error occurred: failed calling webhook "validate.kyverno.svc-fail"', 'waiting', /^\[\]$/],
  ['quota', 'violates PodSecurity "restricted:latest": runAsNonRoot != true', 'failed', /asBuilt/],
  ['quota', 'error looking up service account shop/a: serviceaccount "a" not found', 'failed', /Account.existing/],
  ['quota', 'no PriorityClass with name data was found', 'failed', /priorityClass/],
  ['storage-class', 'Only support ReadWriteOnce access mode', 'failed', /storageClass/],
  ['node-selector', '0/3 nodes are available: 3 node(s) were unschedulable.', 'waiting', /^\[\]$/],
  ['node-selector', '0/3 nodes are available: 3 node(s) had volume node affinity conflict.', 'failed', /another zone/],
  ['node-selector', '0/3 nodes are available: 3 node(s) had untolerated taint {gpu: true}.', 'failed', /tolerations/],
  ['image-not-found', 'Failed to pull image "acme/shop:1": pull QPS exceeded', 'waiting', /^\[\]$/],
])('the recording %s with the message %j is %s', (name, message, state, solutions) => {
  const snapshot = JSON.parse(JSON.stringify(readRecording(name)[0]),
    (key, value) => key === 'message' ? message : value);
  const [found] = statusOf(snapshot).constructs.find((one) => one.name === 'app')!.diagnoses;

  expect([found.state, JSON.stringify(found.solutions ?? [])]).toEqual([state, expect.stringMatching(solutions)]);
});

test.each([
  ['waiting', 'CreateContainerConfigError', 'container has runAsNonRoot and image will run as root', 'security.user'],
  ['waiting', 'CreateContainerConfigError', 'couldn\'t find key a in Secret shop/mail', 'AppSecret.existing'],
  ['waiting', 'CreateContainerError', 'failed to generate spec: no command specified', 'command'],
  ['terminated', 'StartError', 'container init was OOM-killed (memory limit too low?)', 'resources.memory'],
])('a %s container with %s and %j needs %s', (state, reason, message, prop) => {
  expect(diagnosisOf(unready(running(), { state: { [state]: { reason, message } } })).solutions)
    .toContainEqual(expect.objectContaining({ prop }));
});
