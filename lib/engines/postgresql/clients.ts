import type { EngineSpec, ServerTls } from '..';

type ClientSpec = Pick<EngineSpec, 'clientUri' | 'verifyingClientUri' | 'clientJdbc' | 'clientEntries'>;

const URI = 'postgresql://{username}:{password}@{host}:{port}/{database}';
const JDBC = 'jdbc:postgresql://{host}:{port}/{database}';

/** Returns the URLs and the binding entries of clients. @see https://www.postgresql.org/docs/current/libpq-ssl.html */
export function clientSpec(tls: ServerTls | undefined): ClientSpec {
  if (tls?._isGenerated) {
    // the variables of clients verify it, and some drivers reject a query
    return { clientUri: URI, clientJdbc: JDBC, clientEntries: { sslmode: 'require' } };
  }
  const encrypted = tls === undefined ? '' : '?sslmode=require';
  const verified = tls?.clientCaFile && `?sslmode=verify-full&sslrootcert=${tls.clientCaFile}`;
  return {
    clientUri: URI + encrypted,
    clientJdbc: JDBC + (verified ?? encrypted),
    // libraries for Service Bindings read `sslrootcert` as a file of the binding
    ...verified && { verifyingClientUri: URI + verified, clientEntries: { sslmode: 'verify-full', sslrootcert: 'ca.crt' } },
  };
}
