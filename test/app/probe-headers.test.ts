import { AppConfig, Health, PodField, Variable } from '../../lib';
import { aChart, aWebApp, objectOf } from '../given';

const host = 'shop.example.com';
const containerOf = (app) => objectOf(app, 'Deployment', 'api').spec.template.spec.containers[0];
const headersOf = ({ httpGet }) =>
  Object.fromEntries((httpGet.httpHeaders ?? []).map(({ name, value }) => [name, value]));

describe('the HTTP probes of an app', () => {
  test.each([
    [{ ALLOWED_HOSTS: `${host},localhost` }, { Host: host }],
    [{ DJANGO_ALLOWED_HOSTS: '[".example.com"]' }, { Host: 'example.com' }],
    [{ NEXTCLOUD_TRUSTED_DOMAINS: '*.example.com' }, { Host: 'www.example.com' }],
    [{ TRUSTED_HOSTS: '^(shop\\.example\\.com|localhost)$' }, { Host: host }],
    [{ ALLOWED_HOSTS: `https://${host}` }, { Host: host }],
    [{ FORCE_SSL: 'true', RAILS_HOSTS: host }, { 'Host': host, 'X-Forwarded-Proto': 'https' }],
    [{ AllowedHosts: '*', FORCE_SSL: 'false' }, {}],
  ])('have the headers that its variables require: %j', (env, headers) => {
    const { startupProbe, readinessProbe, livenessProbe } = containerOf(aWebApp(aChart(), { env }));

    expect([startupProbe, readinessProbe, livenessProbe].map(headersOf)).toEqual([headers, headers, headers]);
  });

  test('follow the variables of an AppConfig, and keep their own headers', () => {
    const chart = aChart();
    const config = [new AppConfig(chart, 'settings', { env: { ALLOWED_HOSTS: host, SECURE_SSL_REDIRECT: '1' } })];
    const app = aWebApp(chart, { config, health: Health.single('/', { headers: { host: 'localhost' } }) });

    expect(headersOf(containerOf(app).readinessProbe)).toEqual({ 'host': 'localhost', 'X-Forwarded-Proto': 'https' });
  });

  test('name the address of the pod if the app knows it', () => {
    const app = aWebApp(aChart(), { env: { ALLOWED_HOSTS: host }, variables: { IP: Variable.podField(PodField.IP) } });

    expect(headersOf(containerOf(app).readinessProbe)).toEqual({});
  });
});
