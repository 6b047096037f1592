import { Duration, Size } from 'cdk8s';
import {
  Account, AppSecret, BootstrapJob, Connection, PlainConfigMap, RabbitmqEngineProps, RandomSecret, Rollout, ScalingTrigger, VerticalUpdateMode,
} from '../../lib';
import { aBroker, aChart, aLenientChart, aMigration, aOneOffJob, aScheduledJob, aStatefulApp, aWebApp, aWorker, objectOf, objectsOf, rabbitmq } from '../given';
import { podOf, workloadOf } from '../pod/given';

const warn = jest.spyOn(console, 'warn').mockImplementation();
beforeEach(() => warn.mockClear());

describe.each([aWebApp, aWorker])('the Deployment of %p', (create) => {
  test.each([
    [{ maxSurge: 0 }, 0, 1], [{ maxSurge: 0, maxUnavailable: 2 }, 0, 2], [{ maxSurgePercent: 25, maxUnavailablePercent: 10 }, '25%', '10%'],
  ])('rolls out with %j', (options, maxSurge, maxUnavailable) => {
    expect(workloadOf(create(aChart(), { rollout: Rollout.rolling(options) })).spec.strategy.rollingUpdate).toEqual({ maxSurge, maxUnavailable });
  });

  test('can leave its replicas to others', () => {
    expect(workloadOf(create(aChart(), { externalScaling: true })).spec).not.toHaveProperty('replicas');
  });

  test('scales at its own rates, and by external metrics', () => {
    const autoscaling = {
      maxReplicas: 9, cpuUtilization: 300, externalMetrics: [{ name: 'a|b', averageValue: '5' }],
      scaleUp: { podsPerMinute: 2, stabilizationWindow: Duration.minutes(1) }, scaleDown: { disabled: true },
    };

    expect(objectOf(create(aChart(), { autoscaling, resources: { cpu: '1', cpuLimit: 'none' } }, 'a'), 'HorizontalPodAutoscaler', 'a').spec).toMatchObject({
      metrics: [{}, { external: { metric: { name: 'a|b' }, target: { averageValue: '5' } } }],
      behavior: { scaleUp: { stabilizationWindowSeconds: 60, policies: [{ type: 'Pods', value: 2 }] }, scaleDown: { selectPolicy: 'Disabled' } },
    });
    expect(warn).not.toHaveBeenCalled();
  });

  test('scales by the triggers of KEDA', () => {
    const chart = aChart();
    const triggers = [
      ScalingTrigger.kafka({ bootstrapServers: ['a.b:1', 'a.c:1'], consumerGroup: 'g', lagThreshold: 5, secret: AppSecret.existing('kafka', ['password']) }),
      ScalingTrigger.redisList({ address: 'queue.shop:8080', listName: 'l', listLength: 6, target: aStatefulApp(chart) }),
      ScalingTrigger.prometheus({ serverAddress: 'http://p', query: 'up', threshold: 0.5 }),
      ScalingTrigger.cron({ start: '0 8 * * *', end: '0 9 * * *', desiredReplicas: 3 }),
      ScalingTrigger.of('aws-sqs-queue', { metadata: { queueURL: 'q' }, authentication: 'aws' }),
    ];

    expect(workloadOf(create(chart, { eventScaling: { triggers, maxReplicas: 9 } }, 'a')).spec).not.toHaveProperty('replicas');
    expect(objectOf(chart, 'ScaledObject', 'a').spec.triggers).toEqual([
      { type: 'kafka', metadata: { bootstrapServers: 'a.b:1,a.c:1', consumerGroup: 'g', lagThreshold: '5' }, authenticationRef: { name: 'a-trigger-0' } },
      { type: 'redis', metadata: { address: 'queue.shop:8080', listName: 'l', listLength: '6' } },
      { type: 'prometheus', metadata: { serverAddress: 'http://p', query: 'up', threshold: '0.5' } },
      { type: 'cron', metadata: { start: '0 8 * * *', end: '0 9 * * *', timezone: 'Etc/UTC', desiredReplicas: '3' } },
      { type: 'aws-sqs-queue', metadata: { queueURL: 'q' }, authenticationRef: { name: 'aws' } },
    ]);
    expect(objectOf(chart, 'TriggerAuthentication', 'a-trigger-0').spec.secretTargetRef).toEqual([{ parameter: 'password', name: 'kafka', key: 'password' }]);
    expect(JSON.stringify(objectOf(chart, 'NetworkPolicy', 'queue').spec.ingress)).toContain('keda-operator');
  });
});

test.each([aWebApp, aWorker, aStatefulApp])('a VerticalPodAutoscaler targets %p', (create) => {
  const app = create(aChart(), { verticalScaling: { updateMode: VerticalUpdateMode.INITIAL, minCpu: '0.5', maxMemory: Size.gibibytes(2) } }, 'a');

  expect(objectOf(app, 'VerticalPodAutoscaler', 'a').spec).toEqual({
    targetRef: { apiVersion: 'apps/v1', kind: workloadOf(app).kind, name: 'a' },
    updatePolicy: { updateMode: 'Initial' },
    resourcePolicy: { containerPolicies: [{ containerName: '*', minAllowed: { cpu: '500m' }, maxAllowed: { memory: '2Gi' } }] },
  });
});

describe.each([
  ['jobs', 'ded', 'deadLetterExchange of the queue \'jobs\' is \'ded\', and the virtual host \'/\' declares dead'],
  ['job', 'dead', 'queueScaling.queue is \'job\', and the virtual host \'/\' declares jobs'],
])('an undeclared name among %s and %s', (queue, deadLetterExchange, message) => {
  function synth(access?: RabbitmqEngineProps['access']): void {
    const [chart, virtualHosts] = [aLenientChart(), [{ name: '/', queues: [{ name: 'jobs', deadLetterExchange }], exchanges: [{ name: 'dead' }] }]];
    const broker = aBroker(chart, undefined, { engine: rabbitmq({ virtualHosts, access }), accounts: [{ name: 'app' }] });
    aWorker(chart, { queueScaling: { broker, queue, messagesPerPod: 1, maxReplicas: 3 } }).connectTo(broker);
    objectsOf(chart);
  }

  test('causes a warning that says if no client can declare it', () => {
    synth([{ account: 'app', permissions: [{ virtualHost: '/', configure: '^tmp' }] }]);

    expect(warn.mock.calls).toEqual([[expect.stringContaining(`${message}: no account may declare it either`)]]);
  });

  test('causes a warning otherwise', () => {
    synth();

    expect(warn.mock.calls).toEqual([[expect.stringContaining(message)]]);
  });
});

describe('a job', () => {
  test('runs indexed pods in parallel, with a failure policy', () => {
    const props = { completions: 6, parallelism: 2, indexed: true, retries: 3, failOnExitCodes: [9, 2], ignoreDisruptions: true };
    const rules = [{ action: 'Ignore' }, { action: 'FailJob', onExitCodes: { containerName: 'a', values: [2, 9] } }];
    const spec = { completions: 6, parallelism: 2, completionMode: 'Indexed', backoffLimitPerIndex: 3, podFailurePolicy: { rules } };

    expect(workloadOf(aOneOffJob(aChart(), props, 'a')).spec).toMatchObject(spec);
    expect(workloadOf(aScheduledJob(aChart(), { ...props, successfulJobsHistoryLimit: 0, failedJobsHistoryLimit: 9 }, 'a')).spec)
      .toMatchObject({ jobTemplate: { spec }, successfulJobsHistoryLimit: 0, failedJobsHistoryLimit: 9 });
  });

  test.each([
    ['30 2 * * *', 'Europe/Berlin', 'is skipped on 2026-03-29 at 02:30 and runs twice on 2026-10-25 at 02:30'],
    ['0 1 * * *', 'America/New_York', 'runs twice on 2026-11-01 at 01:00'],
    ['0 0 * * *', 'America/Santiago', 'is skipped on 2026-09-06 at 00:00'],
    ['0 2 31 3 *', 'Europe/Berlin', 'is skipped on 2030-03-31 at 02:00'],
    ...['0 3 * * *', '*/5 * * * *', '30 2 * * 1-5', '30 2 1 * *'].map((schedule) => [schedule, 'Europe/Berlin', '']),
    ['30 2 * * *', 'Asia/Tokyo', ''],
  ])('at %s in %s warns: %j', (schedule, timeZone, effect) => {
    objectsOf(aScheduledJob(aLenientChart(), { schedule, timeZone }));

    expect(warn.mock.calls).toEqual(effect === '' ? [] : [[expect.stringContaining(`schedule '${schedule}' ${effect}, when`)]]);
  });

  test('that runs once ever has one template, and a launcher for each version', () => {
    const [one, two] = ['seed:1', 'seed:2'].map((image) => new BootstrapJob(aChart(), 'seed', { image }));

    expect(workloadOf(two)).toMatchObject({ metadata: { name: 'seed' }, spec: { suspend: true } });
    expect(one.launcher.toJson().metadata.name).not.toBe(two.launcher.toJson().metadata.name);
    expect(podOf(two).automountServiceAccountToken).toBe(false);
  });

  test('keeps its cloud identity as a migration', () => {
    const chart = aChart();
    const { job } = aMigration(chart, { before: [aWebApp(chart)], account: Account.azure('6f1c4c51-8a2c-4b1e-9f0a-3d5b7c9e1a2b') });

    expect(job.toJson().spec.template.metadata.labels['azure.workload.identity/use']).toBe('true');
  });
});

describe('an app', () => {
  test('can read a plain ConfigMap, and have broad rights with a reason', () => {
    const chart = aChart();
    const flags = new PlainConfigMap(chart, 'flags', { data: { a: 'b' }, labels: { c: 'd' }, annotations: { e: 'f' } });
    const rights = [flags.readRight, { apiGroup: '*', resource: '*', verbs: ['*'], clusterWide: true, reason: 'it deploys' }];
    aWorker(chart, { account: Account.eksPodIdentity({ rights, extraAnnotations: { g: 'h' } }) });

    expect(workloadOf(flags)).toMatchObject({ metadata: { name: 'flags', labels: { c: 'd' }, annotations: { e: 'f' } }, data: { a: 'b' } });
    expect(objectOf(chart, 'Role', 'mailer').rules).toMatchObject([{ resourceNames: ['flags'], verbs: ['get'] }]);
    expect(objectOf(chart, 'ServiceAccount', 'mailer').metadata.annotations.g).toBe('h');
    expect(objectOf(chart, 'ClusterRole', 'shop:mailer'))
      .toMatchObject({ metadata: { annotations: { 'checkov.io/skip1': 'CKV_K8S_49=it deploys' } }, rules: [{ verbs: ['*'] }] });
  });

  test('can have a random key of 16 characters', () => {
    const { data } = objectOf(new RandomSecret(aChart(), 'aes', { keys: ['key'], length: 16 }), 'ConfigMap', 'aes-credentials');

    expect(JSON.parse(data['secrets.json'])).toMatchObject([{ length: 16 }]);
  });

  test('warns once of a host without addresses', () => {
    const chart = aLenientChart();
    [aWebApp(chart), aWorker(chart)].forEach((one) => one.connectTo(Connection.external({ host: 's3.example.com', ports: [443] })));
    objectsOf(chart);

    expect(warn).toHaveBeenCalledTimes(1);
  });
});
