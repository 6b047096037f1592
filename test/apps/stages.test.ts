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

  test('has the workloads and replicas of each stage', () => {
    const counts = news.charts.map((chart) => chart.toJson().filter(({ spec }) => spec?.replicas)
      .map(({ metadata, spec }) => `${metadata.name} ${spec.replicas}`));
    const small = ['feeds 1', 'feeds-controller 1', 'web 1'];

    expect(counts).toEqual([small, ['web 3'], small]);
  });

  test('has all objects of a preview in its own namespace', () => {
    expect(new Set(news.charts[2].toJson().map(({ metadata }) => metadata.namespace))).toEqual(new Set(['news-pr-7']));
  });

  test.each(['feeds', 'web'])('shares %s with the workload that asks for it', (target) => {
    const { sharedBy } = JSON.parse(filesOf(sales, 'reports', `bind-${target}`)['binding.json']);
    const grant = objectsOf(news).find(({ kind, metadata }) => kind === 'RoleBinding'
      && metadata.namespace === sharedBy.namespace && metadata.name === `${target}.for.${sharedBy.instance}.sales`);

    expect(grant.subjects).toMatchObject([{ name: sharedBy.serviceAccount, namespace: 'sales' }]);
  });
});
