import { programsIn } from '..';
import type { Files } from '../../pod/config';
import { SUPERUSER } from './config';
import type { PostgresqlEngine } from './engine';
import { PostgresImage } from './image';
import { passwordKeys } from './system-users';

/** What the pod of an import needs from the engine. */
export interface ImportSpec {
  readonly programs: Files;
  /** The folder of psql, pg_dump and pg_restore. */
  readonly binaries: string;
  readonly superuser: string;
  /** The key of the superuser's password in the system Secret. */
  readonly passwordKey: string;
  /** The names of the declared parameters, which override those of the source's server. */
  readonly parameters: string[];
  /** Whether the encoding and the locale are declared, instead of taken from the source. */
  readonly declaresLocale: boolean;
}

export function importSpec({ props: { version, image = PostgresImage.percona(version), parameters = {}, initdb } }: PostgresqlEngine): ImportSpec {
  const [passwordKey] = Object.values(passwordKeys(['SUPERUSER']));
  return {
    programs: programsIn(__dirname, 'importer'), binaries: image.options.programs, superuser: SUPERUSER, passwordKey,
    parameters: Object.keys(parameters).map((name) => name.toLowerCase()).sort(),
    declaresLocale: (initdb?.encoding ?? initdb?.locale ?? initdb?.icuLocale) !== undefined,
  };
}
