import { Chart, Duration } from 'cdk8s';
import {
  AppConfig, AppSecret, Connection, ExternalSecretProps, FileSource, Peer, SealedFor, SealedSecretProps, StatelessWebAppProps, Variable,
} from '../../../lib';
import { aChart, aDatabase, aWebApp, aWorker, objectOf, objectsOf } from '../../given';
import { KUBERNETES_MINORS, schemaErrors } from '../../schemas/kubernetes-schema';

const untyped = (value: unknown): any => value;
/** The output format of `kubeseal`: the length of the session key, the key, and the value. */
const SEALED = Buffer.concat([Buffer.from([2, 0]), Buffer.alloc(512, 1), Buffer.alloc(32, 2)]).toString('base64');
const external = (props: Partial<ExternalSecretProps> = {}) =>
  AppSecret.external('mail', { store: 'vault', keys: { password: { key: 'prod/mail', property: 'password' }, user: { key: 'prod/mail-user' } }, ...props });
const sealed = (props: Partial<SealedSecretProps> = {}) => AppSecret.sealedValues('mail', { encryptedData: { password: SEALED }, ...props });
const reads = (secret: AppSecret, key = 'password'): Partial<StatelessWebAppProps> => ({ variables: { MAIL_PASSWORD: Variable.secret(secret, key) } });
const kinds = (chart: Chart, kind: string) => objectsOf(chart).filter((object) => object.kind === kind);

describe('AppSecret.external', () => {
  const chart = aChart();
  const mail = external();
  aWebApp(chart, { ...reads(mail), files: { '/etc/mail': FileSource.secretFolder(mail) } });
  aWorker(chart, reads(mail));

  test('creates one ExternalSecret for all its users', () => {
    expect(kinds(chart, 'ExternalSecret')).toHaveLength(1);
    const defaults = { conversionStrategy: 'Default', decodingStrategy: 'None', metadataPolicy: 'None' };
    expect(objectOf(chart, 'ExternalSecret', 'mail').spec).toEqual({
      refreshInterval: '1h0m0s',
      secretStoreRef: { kind: 'SecretStore', name: 'vault' },
      target: { name: 'mail', creationPolicy: 'Owner', deletionPolicy: 'Retain' },
      data: [
        { secretKey: 'password', remoteRef: { ...defaults, key: 'prod/mail', property: 'password' } },
        { secretKey: 'user', remoteRef: { ...defaults, key: 'prod/mail-user' } },
      ],
    });
  });

  test('is used like any other Secret', () => {
    const [container] = objectOf(chart, 'Deployment', 'api').spec.template.spec.containers;
    expect(container.env).toContainEqual({ name: 'MAIL_PASSWORD', valueFrom: { secretKeyRef: { name: 'mail', key: 'password' } } });
  });

  test('creates one ExternalSecret in each namespace, and none if it isn\'t used', () => {
    const [one, other] = [chart, new Chart(chart.node.root, 'site', { namespace: 'site' })];
    aWebApp(other, reads(mail), 'pages');
    expect(kinds(one, 'ExternalSecret').map(({ metadata }) => metadata.namespace)).toEqual(['shop', 'site']);
    const none = aChart();
    external();
    aWebApp(none);
    expect(kinds(none, 'ExternalSecret')).toEqual([]);
  });

  test('is kept as long as one user remains', () => {
    const other = aChart();
    const [first] = [aWebApp(other, reads(mail)), aWorker(other, reads(mail))];
    other.node.tryRemoveChild(first.node.id);
    expect(kinds(other, 'ExternalSecret')).toHaveLength(1);
  });

  test('can be used in connections, and from a ClusterSecretStore', () => {
    const other = aChart();
    aWebApp(other).connectTo(Connection.smtp({ host: 'mail.example.com', cidrs: ['203.0.113.0/24'], secret: external({ clusterStore: true, refresh: Duration.seconds(90) }) }));
    expect(objectOf(other, 'ExternalSecret', 'mail').spec).toMatchObject({ refreshInterval: '1m30s', secretStoreRef: { kind: 'ClusterSecretStore' } });
  });

  test.each(KUBERNETES_MINORS)('is valid for the schemas of Kubernetes %s and the operator', (minor) => {
    expect(objectsOf(chart).flatMap((object) => schemaErrors(object, minor))).toEqual([]);
  });
});

describe('AppSecret.sealedValues', () => {
  test('creates a SealedSecret with the encrypted values', () => {
    const chart = aChart();
    aWebApp(chart, reads(sealed()));
    const { metadata, spec } = objectOf(chart, 'SealedSecret', 'mail');
    expect(spec).toEqual({ encryptedData: { password: SEALED }, template: { type: 'Opaque', metadata: { name: 'mail', namespace: 'shop' } } });
    expect(metadata).not.toHaveProperty('annotations');
    expect(KUBERNETES_MINORS.flatMap((minor) => objectsOf(chart).flatMap((object) => schemaErrors(object, minor)))).toEqual([]);
  });

  test('sets the scope as an annotation', () => {
    const chart = aChart();
    aWebApp(chart, reads(sealed({ sealedFor: SealedFor.NAMESPACE })));
    const annotations = { 'sealedsecrets.bitnami.com/namespace-wide': 'true' };
    expect(objectOf(chart, 'SealedSecret', 'mail')).toMatchObject({ metadata: { annotations }, spec: { template: { metadata: { annotations } } } });
  });
});

describe('variables from a connection', () => {
  const chart = aChart();
  const orders = aDatabase(chart);
  const app = aWebApp(chart, {
    variables: {
      DATABASE_URL: orders.endpoint.variable('uri'),
      ADDRESS: Variable.compose('{host}:{port}', { host: orders.endpoint.variable('host'), port: orders.endpoint.variable('port') }),
    },
  });
  app.connectTo(orders);

  test('have the values of the binding, with secrets by reference', () => {
    const [{ env }] = objectOf(chart, 'Deployment', 'api').spec.template.spec.containers;
    expect(env).toContainEqual({ name: 'DATABASE_URL', valueFrom: { secretKeyRef: { name: 'orders-db-orders', key: 'uri' } } });
    expect(env).toContainEqual({ name: 'ADDRESS_HOST', value: 'orders-primary.shop.svc' });
    expect(env).toContainEqual({ name: 'ADDRESS', value: '$(ADDRESS_HOST):$(ADDRESS_PORT)' });
  });

  test('replace the pods when a value changes', () => {
    const templateOf = (port: number) => {
      const other = aChart();
      const target = Connection.http({ host: 'pay.example.com', pods: Peer.pods({ app: 'pay' }), port });
      aWebApp(other, { variables: { PAY_PORT: target.variable('port') } }).connectTo(target);
      return objectOf(other, 'Deployment', 'api').spec.template;
    };
    expect(templateOf(8443)).not.toEqual(templateOf(9443));
  });

  test('require a connection of the workload', () => {
    const other = aChart();
    const database = aDatabase(other);
    aWebApp(other, { variables: { DATABASE_URL: database.endpoint.variable('uri') } });
    expect(() => objectsOf(other)).toThrow('[shop/api] variables: DATABASE_URL refers to \'orders\', but the workload isn\'t connected to it: call connectTo(), and give the variable to the workload itself');
    const shared = aChart();
    const config = new AppConfig(shared, 'settings', { variables: { DATABASE_URL: aDatabase(shared).endpoint.variable('uri') } });
    aWebApp(shared, { config: [config] });
    expect(() => objectsOf(shared)).toThrow('[shop/settings] variables: DATABASE_URL refers to \'orders\'');
  });
});

describe('invalid Secrets', () => {
  const app = (props: () => Partial<StatelessWebAppProps>) => () => objectsOf(aWebApp(aChart(), props()));

  test.each<[string, () => unknown, string]>([
    ['an unknown key', app(() => reads(external(), 'passwort')),
      '[shop/api] variables: MAIL_PASSWORD refers to the key \'passwort\' of the Secret \'mail\', which has password, user: use one of these'],
    ['an unknown sealed key', app(() => reads(sealed(), 'passwort')),
      '[shop/api] variables: MAIL_PASSWORD refers to the key \'passwort\' of the Secret \'mail\', which has password: use one of these'],
    ['no keys', app(() => reads(external({ keys: {} }))), '[shop/api] variables: MAIL_PASSWORD: no key of the Secret \'mail\' is declared: list the keys that the app uses'],
    ['no store', app(() => reads(external({ store: undefined }))), '[shop/api] variables: MAIL_PASSWORD: store is missing: name the SecretStore'],
    ['a missing remote key', app(() => reads(external({ keys: { password: untyped({}) } }))),
      '[shop/api] variables: MAIL_PASSWORD: keys.password.key is missing: use its name in the secret store'],
    ['an empty property', app(() => reads(external({ keys: { password: { key: 'a', property: ' ' } } }))),
      '[shop/api] variables: MAIL_PASSWORD: keys.password.property is empty: use its name in the secret store'],
    ['a refresh interval that is too short', app(() => reads(external({ refresh: Duration.seconds(1) }))),
      '[shop/api] variables: MAIL_PASSWORD: refresh in seconds must be a whole number of at least 10, got 1'],
    ['a plain value as sealed value', app(() => reads(sealed({ encryptedData: { password: 'hunter22' } }))),
      '[shop/api] variables: MAIL_PASSWORD: encryptedData.password isn\'t sealed, got \'hu…\': seal it by `kubeseal --raw`, or use AppSecret.existing()'],
    ['base64 that isn\'t a sealed value', app(() => reads(sealed({ encryptedData: { password: Buffer.alloc(600, 65).toString('base64') } }))),
      '[shop/api] variables: MAIL_PASSWORD: encryptedData.password isn\'t sealed, got \'QU…\': seal it by `kubeseal --raw`, or use AppSecret.existing()'],
    ['an unknown scope', app(() => reads(sealed({ sealedFor: untyped('everybody') }))),
      '[shop/api] variables: MAIL_PASSWORD: sealedFor must be one of strict, namespace-wide, cluster-wide, got \'everybody\''],
    ['two different external Secrets with the same name', () => {
      const chart = aChart();
      aWebApp(chart, reads(external()));
      aWorker(chart, reads(external({ store: 'other' })));
    }, '[shop/mailer] the external Secret \'mail\' is defined differently elsewhere in the app: give one of them another name'],
    ['an external and a sealed Secret with the same name', () => {
      const chart = aChart();
      aWebApp(chart, reads(external()));
      aWorker(chart, reads(sealed()));
      objectsOf(chart);
    }, 'the Secret \'mail\' is one that Sealed Secrets creates for it, and that External Secrets creates for shop/api/ExternalSecret-mail: give one of them another name'],
    ['an unknown entry of a binding', () => {
      const chart = aChart();
      aWebApp(chart, { variables: { A: aDatabase(chart).endpoint.variable('url') } });
    }, '[shop/api] A refers to \'url\' of \'orders\', which has '],
    ['a connection without a binding', () => aWebApp(aChart(), { variables: { A: Connection.external({ host: 'a.example.com', ports: [443] }).variable('host') } }),
      '[shop/api] variables: A: the connection \'a.example.com\' has no kind, and therefore no binding: set one, such as { kind: \'kafka\' }'],
  ])('%s is rejected', (_, build, error) => {
    expect(build).toThrow(error);
  });
});
