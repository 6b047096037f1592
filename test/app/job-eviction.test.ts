import { Duration } from 'cdk8s';
import { BootstrapJob, ClusterProfile, RunOnceProps } from '../../lib';
import { podTemplateOf } from '../../lib/analysis/objects';
import { aChartOn, allPatterns } from '../defaults/profiles/given';
import { aMigration, aOneOffJob, aScheduledJob, aWebApp, objectsOf, warningsOf, withoutDigest } from '../given';

const KEYS = /do-not-disrupt$|safe-to-evict$/;
const KARPENTER = 'karpenter.sh/do-not-disrupt: true';

/** The annotation against evictions of each workload, and the warnings that it lacks one. */
function evictionsOf(chart: ReturnType<typeof aChartOn>): { annotations: { [workload: string]: string }; warned: string[] } {
  let objects: any[] = [];
  const warnings = warningsOf(() => objects = objectsOf(chart).filter(podTemplateOf));
  const annotationOf = (object: any) =>
    Object.entries(podTemplateOf(object).metadata.annotations ?? {}).find(([key]) => KEYS.test(key))?.join(': ') ?? '';
  return {
    annotations: Object.fromEntries(objects.map((one) => [`${one.kind} ${withoutDigest(one.metadata.name)}`, annotationOf(one)])),
    warned: warnings.filter((line) => line.includes('job-may-be-evicted')).map((line) => /\[shop\/(\w+)/.exec(line)![1]),
  };
}

describe('a node autoscaler', () => {
  test('evicts no running Job, except those that take seconds or keep their template', () => {
    const chart = allPatterns(aChartOn(ClusterProfile.eksAutoMode().withFacts({ storage: { hasDefaultClass: true } })));
    new BootstrapJob(chart, 'seed', { image: 'a:1' });
    const { annotations, warned } = evictionsOf(chart);

    expect(warned.sort()).toEqual(['import']);
    for (const [workload, annotation] of Object.entries(annotations)) {
      const isProtected = /Job |-backup-now$/.test(workload) && !/-credentials$| import$/.test(workload);
      expect([workload, annotation]).toEqual([workload, isProtected ? KARPENTER : '']);
    }
  });

  test('evicts no migration', () => {
    const chart = aChartOn(ClusterProfile.eksAutoMode());
    const api = aWebApp(chart);
    aMigration(chart, { before: [api] }).connectTo(api);

    expect(evictionsOf(chart)).toEqual({ annotations: { 'Deployment api': '', 'Job migrate': KARPENTER }, warned: [] });
  });

  test.each([[1, []], [2, ['import']]])('of GKE causes for a deadline of %d hours warnings for %j', (hours, warned) => {
    const chart = aChartOn(ClusterProfile.gke());
    aOneOffJob(chart, { deadline: Duration.hours(hours) });

    expect(evictionsOf(chart).warned).toEqual(warned);
  });

  test.each<[keyof typeof ClusterProfile, string]>([
    ['gke', 'cluster-autoscaler.kubernetes.io/safe-to-evict: false'],
    ['aks', 'cluster-autoscaler.kubernetes.io/safe-to-evict: false'],
    ['gkeAutopilot', ''],
    ['kind', ''],
  ])('of %s has the annotation %j', (profile, annotation) => {
    const chart = aChartOn((ClusterProfile[profile] as () => ClusterProfile)());
    aScheduledJob(chart);

    expect(evictionsOf(chart).annotations).toEqual({ 'CronJob report': annotation });
  });

  test.each<[Partial<RunOnceProps>, string]>([
    [{ ignoreDisruptions: true }, ''],
    [{ metadata: { podAnnotations: { 'karpenter.sh/do-not-disrupt': '30m' } } }, 'karpenter.sh/do-not-disrupt: 30m'],
  ])('follows %j', (props, annotation) => {
    const chart = aChartOn(ClusterProfile.eksAutoMode());
    aScheduledJob(chart, props);
    aOneOffJob(chart, props);

    expect(evictionsOf(chart)).toEqual({ annotations: { 'CronJob report': annotation, 'Job import': annotation }, warned: [] });
  });
});
