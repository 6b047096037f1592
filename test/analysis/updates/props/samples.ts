import { Size } from 'cdk8s';
import {
  AppConfig, AppSecret, Connection, DatabaseEngine, IngressController, MysqlVersion, PostgresImage,
  PostgresVersion, ServerTls, ValkeyPurpose, Volume,
} from '../../../../lib';
import { anIngress } from '../../../app/exposure/given';
import { aBroker, aDatabase, aKeyValueStore, aMigration, aStatefulApp, aWebApp, rabbitmq, valkey } from '../../../given';
import type { Usage } from '../../../struct-usages';

interface Sample {
  readonly values?: unknown[];
  /** Other props of the struct, without which the prop is invalid or has no effect. */
  readonly beside?: object;
  readonly build?: Usage['build'];
  /** Whether the prop affects only the checks at synthesis. */
  readonly isOnlyChecked?: boolean;
}

const postgresql: Usage['build'] = (chart, props) => aDatabase(chart, { engine: DatabaseEngine.postgresql({ version: PostgresVersion.V17, ...props }) });
const mysql: Usage['build'] = (chart, props) => aDatabase(chart, { engine: DatabaseEngine.mysql({ version: MysqlVersion.V9_7, ...props }) });
const broker: Usage['build'] = (chart, props) => aBroker(chart, undefined, { engine: rabbitmq(props) });
const store: Usage['build'] = (chart, props) => aKeyValueStore(chart, { engine: valkey(props) });
const withConfig = (create: Usage['build']): Sample => ({
  values: ['a'],
  build: (chart, { config }) => create(chart, { config: config && [new AppConfig(chart, 'settings', { env: { LEVEL: config } })] }),
});
const LOGIN = AppSecret.existing('login', ['username', 'password', 'access-key-id', 'secret-access-key', 'other']);
const TLS = ServerTls.fromSecret(AppSecret.existing('certificate', ['tls.crt', 'tls.key', 'ca.crt']));

/** Props for which the generated values or usages aren't valid, or miss an effect. `*` stands for any struct or prop. */
export const SAMPLES: { [path: string]: Sample | undefined } = {
  '*.appSecrets': { values: [[AppSecret.existing('other-registry', ['.dockerconfigjson'])]] },
  '*.caConfigMap': { values: ['bundle'] },
  '*.hostAliases': { values: [{ 'one.example.com': '192.0.2.1' }, { '192.0.2.1': ['one.example.com'] }] },
  '*.noSecrets': { isOnlyChecked: true },
  ...Object.fromEntries(['StatelessWebApp', 'StaticSite', 'Worker'].map((name) => [`${name}Props.maxUnavailable`, { beside: { replicas: 5 } }])),
  ...Object.fromEntries(['External', 'Http', 'Mysql', 'Pods', 'Redis', 'S3', 'Smtp'].map((name) =>
    [`${name}ConnectionProps.keys`, { beside: { secret: LOGIN }, values: [{ password: 'other' }, { password: 'password' }] }])),
  'AwsAlbOptions.*': { build: (chart, props) => aWebApp(chart, { expose: anIngress(IngressController.awsAlb(props)) }) },
  'EndpointLogin.memberPorts': { values: [['memo']] },
  'EngineSpec.memberServicePorts': { values: [['memo']] },
  'KeyValueStoreProps.engine': { values: [valkey({ purpose: ValkeyPurpose.CACHE })] },
  'KeyValueSupport.*': { isOnlyChecked: true },
  'ExternalConnectionProps.*': {
    build: (chart, props) => aWebApp(chart).connectTo(Connection.external({ host: 'pay.example.com', ports: [443], name: 'pay', kind: 'http', ...props })),
  },
  'MigrationProps.config': withConfig((chart, props) => aMigration(chart, { ...props, before: [aWebApp(chart)] }).connectTo(aDatabase(chart))),
  'MysqlEngineProps.innodbPageSize': { build: mysql, values: [Size.kibibytes(32)] },
  'MysqlEngineProps.parameters': { build: mysql, values: [{ wait_timeout: '600' }] },
  'MysqlEngineProps.tls': { build: mysql, values: [TLS] },
  'PatternDefaultsProps.requiredLabels': { isOnlyChecked: true },
  'PatternDefaultsProps.strict': { isOnlyChecked: true },
  'PostgresExtension.*': { build: (chart, props) => postgresql(chart, { extensions: [{ name: 'pgcrypto', ...props }] }) },
  'PostgresqlEngineProps.extensions': { values: [[{ name: 'pg_stat_statements' }]] },
  'PostgresqlEngineProps.parameters': { values: [{ work_mem: '8MB' }] },
  'PostgresqlEngineProps.tls': { values: [TLS] },
  'PostgresqlEngineProps.upgradeFrom': { values: [PostgresVersion.V16] },
  'PostgresqlEngineProps.upgradeFromImage': {
    build: (chart, props) => postgresql(chart, { upgradeFrom: PostgresVersion.V16, ...props }),
    values: [PostgresImage.of({ image: 'ghcr.io/acme/postgres:16.1', user: 26, programs: '/opt/bin' })],
  },
  'RabbitmqEngineProps.managementPage': { build: broker },
  'RabbitmqEngineProps.parameters': { build: broker, values: [{ heartbeat: '30' }] },
  'RabbitmqEngineProps.tls': { build: broker, values: [TLS] },
  'RabbitmqEngineProps.virtualHost': { build: broker, beside: { virtualHosts: [{ name: 'a' }, { name: 'b' }] }, values: ['b'] },
  'RabbitmqEngineProps.tlsBetweenMembers': { build: broker, beside: { tls: TLS } },
  'StatefulAppProps.config': withConfig(aStatefulApp),
  'StatefulAppProps.maxUnavailable': { beside: { members: 5 } },
  'StatefulAppProps.name': { beside: { volumes: { '/data': Volume.perPod(Size.gibibytes(1)) } } },
  'ValkeyEngineProps.parameters': { build: store, values: [{ timeout: '300' }] },
  'ValkeyEngineProps.tls': { build: store, values: [TLS] },
  'ValkeyEngineProps.*': { build: store },
};
