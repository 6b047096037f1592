import { development, preview, production } from '../../apps/stages/news';
import { PLATFORM, teamApp } from '../../apps/stages/platform';
import { reports } from '../../apps/stages/sales';
import { filesOf, objectsOf } from '../given';

describe('stages example: two teams with an App each', () => {
  const [news, sales] = [teamApp('news', PLATFORM), teamApp('sales', PLATFORM)];
  development(news);
  production(news, PLATFORM);
  preview(news, '7');
  reports(sales);
  const stages = () => news.charts.filter(({ node }) => !node.id.startsWith('zz-'));

  test('has the workloads and replicas of each stage', () => {
    const counts = stages().map((chart) => chart.toJson().filter(({ spec }) => spec?.replicas)
      .map(({ metadata, spec }) => `${metadata.name} ${spec.replicas}`));
    const small = ['feeds 1', 'feeds-controller 1', 'web 1'];

    expect(counts).toEqual([small, ['web 3'], small]);
  });

  test('has all objects of a preview in its own namespace', () => {
    expect(new Set(news.charts.filter(({ node }) => node.id.includes('pr-7')).flatMap((chart) => chart.toJson())
      .map(({ metadata }) => metadata.namespace))).toEqual(new Set(['news-pr-7']));
  });

  test.each(['feeds', 'web'])('shares %s with the workload that requests it', (target) => {
    const { sharedBy } = JSON.parse(filesOf(sales, 'reports', `bind-${target}`)['binding.json']);
    const grant = objectsOf(news).find(({ kind, metadata }) => kind === 'RoleBinding'
      && metadata.namespace === sharedBy.namespace && metadata.name === `${target}.for.${sharedBy.instance}.sales`);

    expect(grant.subjects).toMatchObject([{ name: sharedBy.serviceAccount, namespace: 'sales' }]);
  });
});
