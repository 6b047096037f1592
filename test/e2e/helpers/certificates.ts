import { generate } from 'selfsigned';
import { remountSecrets } from './accounts';
import { NAMESPACE, apply, kubectl, tryKubectl } from './cluster';
import { CLIENT } from './load';
import { ONCE } from './scenario';

/** Creates a Secret like cert-manager's with a self-signed certificate for these hosts; returns the certificate of the CA. */
export async function putCertificate(secret: string, hosts: string[], notAfterDate?: Date): Promise<string> {
  const { cert, private: key } = await generate([{ name: 'commonName', value: hosts[0] }], {
    keySize: 2048,
    notAfterDate,
    algorithm: 'sha256',
    extensions: [
      { name: 'basicConstraints', cA: true },
      { name: 'keyUsage', keyCertSign: true, digitalSignature: true, keyEncipherment: true },
      { name: 'extKeyUsage', serverAuth: true },
      { name: 'subjectAltName', altNames: hosts.map((value) => ({ type: 2, value })) },
    ],
  });
  await apply(JSON.stringify({
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'kubernetes.io/tls',
    metadata: { name: secret, namespace: NAMESPACE },
    stringData: { 'tls.crt': cert, 'tls.key': key, 'ca.crt': cert },
  }));
  if (ONCE) await remountSecrets();
  return cert;
}

export const deleteCertificate = (secret: string): Promise<string> => kubectl(['delete', `secret/${secret}`]);

/** The error of a client that connects to this host and trusts only this CA; undefined if it succeeds. */
export async function doubt(host: string, authority: string, query = 'select 1'): Promise<string | undefined> {
  const { code, stderr } = await tryKubectl(['exec', CLIENT, '--', 'env', `AUTHORITY=${authority}`, 'node', '/load/query.js', host, query]);
  return code === 0 ? undefined : stderr;
}
