import { PostgresFeatures, programsIn } from '..';
import { SUPERUSER } from './config';
import type { PostgresqlEngineProps } from './engine';
import { PostgresImage } from './image';
import { passwordKeys } from './system-users';

const LOCALE_PROPS = ['encoding', 'locale', 'icuLocale'] as const;

/** `props` have been checked. */
export function featuresOf(props: PostgresqlEngineProps): PostgresFeatures {
  const { version, image, parameters = {}, tls, extensions = [], logicalSlots = [], initdb } = props;
  return {
    parameters,
    tls,
    extensions: extensions.map(({ name }) => name),
    logicalSlots: logicalSlots.map(({ name }) => name),
    localeProps: LOCALE_PROPS.filter((prop) => initdb?.[prop] !== undefined),
    importSpec: () => ({
      programs: programsIn(__dirname, 'importer'),
      binaries: (image ?? PostgresImage.percona(version)).options.programs,
      superuser: SUPERUSER,
      passwordKey: Object.values(passwordKeys(['SUPERUSER']))[0],
    }),
  };
}
