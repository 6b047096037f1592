import type { Chart } from 'cdk8s';
import { AppConfig, AppSecret, ImagePullPolicy, Variable } from '../../lib';
import { exemptionAnnotations } from '../../lib/core';
import { aChart, aDatabase, aWebApp, objectOf } from '../given';

describe('linter exemptions', () => {
  test('are rendered in the format of each linter, with the reason', () => {
    expect(exemptionAnnotations([
      { kubeScore: 'a', checkov: 'CKV_1', reason: 'because of a' },
      { checkov: 'CKV_2', reason: 'because of b' },
      { kubeScore: 'a', reason: 'because of a, again' },
      { kubeScore: 'c', reason: 'because of c' },
    ])).toEqual({ 'kube-score/ignore': 'a,c', 'checkov.io/skip1': 'CKV_1=because of a', 'checkov.io/skip2': 'CKV_2=because of b' });
  });

  test('render no annotation without findings', () => {
    expect(exemptionAnnotations([])).toEqual({});
  });
});

describe('linter exemptions of an app', () => {
  const annotationsOf = (props: Parameters<typeof aWebApp>[1]) => objectOf(aWebApp(aChart(), props), 'Deployment', 'api').metadata.annotations;

  test('an image with a digest and pull policy Always needs no exemption', () => {
    expect(annotationsOf({ image: `ghcr.io/acme/api:1.4.2@sha256:${'a'.repeat(64)}`, imagePull: { policy: ImagePullPolicy.ALWAYS } }))
      .toEqual({ 'cdk8s-patterns/synthesized-as': 'shop/api' });
  });

  test.each([
    [{}, ['CKV_K8S_15', 'CKV_K8S_43']],
    [{ imagePull: { policy: ImagePullPolicy.ALWAYS } }, ['CKV_K8S_43']],
    [{ imagePull: { policy: ImagePullPolicy.NEVER } }, ['CKV_K8S_15', 'CKV_K8S_43']],
    [{ security: { user: 999 } }, ['CKV_K8S_40', 'CKV_K8S_15', 'CKV_K8S_43']],
  ])('%j is exempted from %j', (props, ids) => {
    const skips = Object.entries<string>(annotationsOf(props)).filter(([key]) => key.startsWith('checkov.io/')).map(([, value]) => value.split('=')[0]);
    expect(skips).toEqual(ids);
  });
});

describe('linter exemption for a secret in an environment variable', () => {
  const secret = AppSecret.existing('mail', ['password']);
  const skipsOf = (build: (chart: Chart) => unknown): string[] => {
    const chart = aChart();
    build(chart);
    return Object.values(objectOf(chart, 'Deployment', 'api').metadata.annotations);
  };

  test.each<[string, (chart: Chart) => unknown]>([
    ['a variable', (chart) => aWebApp(chart, { variables: { A: Variable.secret(secret, 'password') } })],
    ['a variable of a shared AppConfig', (chart) => aWebApp(chart, { config: [new AppConfig(chart, 'settings', { variables: { A: Variable.secret(secret, 'password') } })] })],
    ['a variable of a connection', (chart) => aWebApp(chart).connectTo(aDatabase(chart), { env: { PGPASSWORD: 'password' } })],
  ])('is rendered for %s', (_, build) => {
    expect(skipsOf(build)).toContain('CKV_K8S_35=the program takes it from a variable');
    expect(skipsOf((chart) => aWebApp(chart).connectTo(aDatabase(chart)))).not.toContain('CKV_K8S_35=the program takes it from a variable');
  });
});

test('all linter exemptions of a database have a reason', () => {
  const { annotations } = objectOf(aDatabase(aChart()), 'StatefulSet', 'orders').metadata;
  const skips = Object.entries<string>(annotations).filter(([key]) => key.startsWith('checkov.io/'));
  expect(skips.map(([, value]) => value.split('=')[0])).toEqual(['CKV_K8S_40', 'CKV_K8S_15', 'CKV_K8S_43', 'CKV_K8S_38', 'CKV_K8S_35']);
  expect(skips.every(([, value]) => /^CKV_K8S_\d+=\w/.test(value))).toBe(true);
});
