import { ServerTls } from '../../../lib';
import { apply } from '../helpers/cluster';

const ofCertManager = (kind: string, name: string, spec: object) => ({ apiVersion: 'cert-manager.io/v1', kind, metadata: { name }, spec });
const items = [
  ofCertManager('Issuer', 'self-signed', { selfSigned: {} }),
  ofCertManager('Certificate', 'ca', { isCA: true, commonName: 'ca', secretName: 'ca', issuerRef: { name: 'self-signed' } }),
  ofCertManager('Issuer', 'internal', { ca: { secretName: 'ca' } }),
];

/** Creates a CA and its Issuer in the app's namespace. */
export const installIssuer = (): Promise<string> => apply(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));

/** A certificate of that Issuer. */
export const ISSUED = ServerTls.certManager('internal', { issuerKind: 'Issuer' });
