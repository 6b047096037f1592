import type { Programs } from './release';

const MATRIX = 'test/lint/matrix.ts';
const LEVELS = '(chart, n));\n';
const WITHOUT_TLS = `if (combination.health === 'grpc' && combination.service === 'other') {
  levels.push({ service: { port: 443, appProtocol: AppProtocol.H2C } });
}\n`;

/** The change in the manifests that `corrected` causes. */
export const CORRECTION = /Service api(-\w+)?: port http: appProtocol was "https", and is "kubernetes.io\/h2c"$/;

/** Corrects the pairwise samples with a gRPC probe on a port with TLS. Their pods were never ready, and their error would hide all other samples. */
export function corrected(programs: Programs): Programs {
  const file = programs.files[MATRIX];
  return file === undefined || !('text' in file) ? programs
    : { ...programs, files: { ...programs.files, [MATRIX]: { text: file.text.replace(LEVELS, LEVELS + WITHOUT_TLS) } } };
}
