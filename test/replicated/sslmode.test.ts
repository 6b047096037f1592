import { ApiObject, JsonPatch } from 'cdk8s';
import { AppSecret, DatabaseEngine, PostgresVersion, ServerTls } from '../../lib';
import { aChart, aDatabase, aOneOffJob, aWorker, objectOf } from '../given';

describe('the entry sslmode of PostgreSQL', () => {
  test.each([
    ['require', ServerTls.generated()],
    ['require', ServerTls.fromSecret(AppSecret.existing('tls', ['tls.crt', 'tls.key', 'ca.crt']))],
    ['verify-full', ServerTls.certManager('internal')],
  ])('follows from tls: %s', (sslmode, tls) => {
    const chart = aChart();
    aWorker(chart).connectTo(aDatabase(chart, { engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls }) }));

    expect(objectOf(chart, 'ConfigMap', 'mailer-binding-orders').data.sslmode).toBe(sslmode);
  });

  test('runs no Job again that a release has run without it', () => {
    const chart = aChart();
    const job = aOneOffJob(chart, { rerunOnUpgrade: true });
    const tls = ServerTls.fromSecret(AppSecret.existing('tls', ['tls.crt', 'tls.key', 'ca.crt']));
    job.connectTo(aDatabase(chart, { engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, tls }) }));
    const binding = job.node.findAll().find((one) => (one as ApiObject).name === 'import-binding-orders') as ApiObject;
    const { name } = job.job.toJson().metadata;

    binding.addJsonPatch(JsonPatch.remove('/data/sslmode'));
    expect(job.job.toJson().metadata.name).toBe(name);
    binding.addJsonPatch(JsonPatch.remove('/data/jdbc'));
    expect(job.job.toJson().metadata.name).not.toBe(name);
  });
});
