// What the controllers of the clouds report. The messages follow their sources.
import { Expose, IngressController, Tls } from '../../../lib';
import { ago, claimAt, diagnosisOf, running } from './failing-app';

const eventOf = (uid, reason, message, age = 1) => ({
  apiVersion: 'v1', kind: 'Event', metadata: { name: reason }, involvedObject: { uid }, reason, message,
  lastTimestamp: ago(age),
});
const podOf = (live) => live.find(({ metadata }) => metadata.uid === 'app-0');

describe('a false readiness gate', () => {
  function gated(type, condition, seconds) {
    const live = running();
    podOf(live).spec.readinessGates = [{ conditionType: type }];
    podOf(live).status.conditions = [
      { type: 'Ready', status: 'False' }, { type: 'ContainersReady', status: 'True', lastTransitionTime: ago(seconds) },
      ...condition ? [{ type, status: 'False', ...condition }] : [],
    ];
    return diagnosisOf(live);
  }

  test.each([
    ['target-health.elbv2.k8s.aws/k8s-shop', { reason: 'Target.Timeout', message: 'Request timed out' },
      'Target.Timeout: Request timed out', ['expose']],
    ['cloud.google.com/load-balancer-neg-ready', { reason: 'LoadBalancerNegNotReady' },
      'LoadBalancerNegNotReady', ['expose']],
    ['example.com/registered', undefined, 'no controller has set this condition', []],
  ])('is shown at once, and fails at the deadline: %s', (type, condition, evidence, props) => {
    const shown = { cause: 'readiness-gate', message: expect.stringContaining(type), evidence: [evidence] };

    expect(gated(type, condition, 290)).toMatchObject({ ...shown, state: 'waiting', solutions: [] });
    expect(gated(type, condition, 310))
      .toMatchObject({ ...shown, state: 'failed', solutions: props.map((prop) => ({ prop })) });
  });
});

describe('a Pending claim', () => {
  function pending(reason, seconds) {
    const live = running(claimAt('/data'));
    delete podOf(live).spec.nodeName;
    podOf(live).status = { phase: 'Pending' };
    const annotations = { 'volume.kubernetes.io/storage-provisioner': 'ebs.csi.aws.com' };
    const metadata = { name: 'data', namespace: 'shop', uid: 'data', annotations, creationTimestamp: ago(seconds) };
    const claim = { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec: {}, status: { phase: 'Pending' } };
    const first = eventOf('data', 'WaitForFirstConsumer', 'waiting for first consumer', seconds);
    return diagnosisOf([...live, claim, first, eventOf('data', reason, `the message of ${reason}`)]);
  }

  test.each(['ExternalProvisioning', 'Provisioning', 'OfAnotherDriver'])('shows its newest Event: %s', (reason) => {
    expect(pending(reason, 40))
      .toMatchObject({ state: 'waiting', cause: 'claim-pending', evidence: [`the message of ${reason}`] });
  });

  test('names the driver that it waits for', () => {
    expect(pending('ExternalProvisioning', 40).solutions![0].advice).toContain('ebs.csi.aws.com is installed');
  });

  test.each([['ExternalProvisioning', 5], ['WaitForPodScheduled', 40]])('is normal with %s after %d s', (...row) => {
    expect(pending(...row).cause).toBe('starting');
  });
});

describe('an Ingress', () => {
  function exposed(status, ...events) {
    const controller = IngressController.traefik();
    const live = running({ expose: Expose.ingress({ host: 'shop.example.com', controller, tls: Tls.none() }) });
    const ingress = live.find(({ kind }) => kind === 'Ingress');
    Object.assign(ingress, { status }).metadata.uid = 'ingress';
    return diagnosisOf([...live, ...events]);
  }

  test('without an address has a note with its newest Event', () => {
    const message = 'Failed build model due to ingress: shop/app: no certificate found for host: shop.example.com';

    expect(exposed({ loadBalancer: {} }, eventOf('ingress', 'FailedBuildModel', message),
      eventOf('ingress', 'Sync', '', 9)))
      .toMatchObject({ state: 'done', cause: 'no-address', evidence: [message] });
  });

  test('with an address has none', () => {
    expect(exposed({ loadBalancer: { ingress: [{ hostname: 'lb.example.com' }] } })).toBeUndefined();
  });
});
