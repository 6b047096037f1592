import {
  MysqlImage, MysqlVersion, PostgresImage, PostgresVersion, RabbitmqImage, RabbitmqVersion, ValkeyImage, ValkeyVersion,
} from '../../../lib';

const { E2E_ENGINE = 'postgresql', E2E_SERIES, E2E_POSTGRES_IMAGE, E2E_MYSQL_IMAGE, E2E_RABBITMQ_IMAGE, E2E_VALKEY_IMAGE } = process.env;

/** The constant of a version class that E2E_SERIES names, if this is the engine under test: `V8_4` for `8.4`. */
function versionOf<Version>(engine: string, constants: object, fallback: Version): Version {
  if (engine !== E2E_ENGINE || !E2E_SERIES) return fallback;
  const found = (constants as Record<string, Version>)[`V${E2E_SERIES.replace('.', '_')}`];
  if (found === undefined) throw new Error(`E2E_SERIES must be a supported series of ${engine}, got '${E2E_SERIES}'`);
  return found;
}

export const POSTGRES_VERSION = versionOf('postgresql', PostgresVersion, PostgresVersion.V17);
export const MYSQL_VERSION = versionOf('mysql', MysqlVersion, MysqlVersion.V9_7);
export const RABBITMQ_VERSION = versionOf('rabbitmq', RabbitmqVersion, RabbitmqVersion.V4_3);
export const VALKEY_VERSION = versionOf('valkey', ValkeyVersion, ValkeyVersion.V9_1);

export const MYSQL_IMAGE = E2E_MYSQL_IMAGE ? MysqlImage.of({ image: E2E_MYSQL_IMAGE }) : MysqlImage.official(MYSQL_VERSION);
export const RABBITMQ_IMAGE = E2E_RABBITMQ_IMAGE ? RabbitmqImage.of({ image: E2E_RABBITMQ_IMAGE }) : RabbitmqImage.official(RABBITMQ_VERSION);
export const VALKEY_IMAGE = E2E_VALKEY_IMAGE ? ValkeyImage.of({ image: E2E_VALKEY_IMAGE }) : ValkeyImage.official(VALKEY_VERSION);

/** The images of the engines: those that users get by default, unless a variable names another. */
export const IMAGES: Record<string, string> = {
  postgresql: E2E_POSTGRES_IMAGE ?? PostgresImage.percona(POSTGRES_VERSION).options.image,
  mysql: MYSQL_IMAGE.options.image,
  rabbitmq: RABBITMQ_IMAGE.options.image,
  valkey: VALKEY_IMAGE.options.image,
};
