import { Parameters, PostgresFeatures, ServerTls } from '..';
import { entryPoints } from '../../pod/config';
import { SUPERUSER } from './config';
import { PostgresImage } from './image';
import type { PostgresInitdb } from './initdb';
import { passwordKeys } from './system-users';
import type { PostgresVersion } from './version';

/** A part of the engine's props. */
interface CheckedProps {
  readonly version: PostgresVersion;
  readonly image?: PostgresImage;
  readonly parameters?: Parameters;
  readonly tls?: ServerTls;
  readonly extensions?: { readonly name: string }[];
  readonly logicalSlots?: { readonly name: string }[];
  readonly initdb?: PostgresInitdb;
}

const LOCALE_PROPS = ['encoding', 'locale', 'icuLocale'] as const;

export function featuresOf(props: CheckedProps): PostgresFeatures {
  const { version, image, parameters = {}, tls, extensions = [], logicalSlots = [], initdb } = props;
  return {
    parameters,
    tls,
    extensions: extensions.map(({ name }) => name),
    logicalSlots: logicalSlots.map(({ name }) => name),
    localeProps: LOCALE_PROPS.filter((prop) => initdb?.[prop] !== undefined),
    importSpec: () => ({
      programs: entryPoints('postgresql/importer', 'importer'),
      binaries: (image ?? PostgresImage.percona(version)).options.programs,
      superuser: SUPERUSER,
      passwordKey: Object.values(passwordKeys(['SUPERUSER']))[0],
    }),
  };
}
