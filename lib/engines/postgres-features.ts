import type { Files } from '../pod/config';
import type { Parameters } from './server-parameters';
import type { ServerTls } from './server-tls';

/** What the pooler and imports need to know of an engine that supports them. */
export interface PostgresFeatures {
  /** As declared, without the derived ones. */
  readonly parameters: Parameters;
  readonly tls?: ServerTls;
  readonly extensions: string[];
  readonly logicalSlots: string[];
  /** The declared props of `initdb` that set the encoding or the locale. */
  readonly localeProps: string[];
  importSpec(): ImportSpec;
}

/** What the pod of an import needs from the engine. */
export interface ImportSpec {
  readonly programs: Files;
  /** The folder of psql, pg_dump and pg_restore. */
  readonly binaries: string;
  readonly superuser: string;
  /** The key of the superuser's password in the system Secret. */
  readonly passwordKey: string;
}
