import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';

const FOLDER = join(__dirname, 'operators');
const METADATA = { $ref: '#/definitions/io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta' };

/** The published schemas of `spec` by `apiVersion/kind`, for each stored minor of an operator. `./renew-operators` writes them. */
export const OPERATOR_RELEASES: { [kind: string]: object }[] = readdirSync(FOLDER).map((file) => JSON.parse(readFileSync(join(FOLDER, file), 'utf8')));

/** A custom resource is valid if all stored minors accept it. */
export const OPERATOR_RESOURCES = Object.fromEntries(OPERATOR_RELEASES.flatMap(Object.keys).map((kind) => [kind, {
  type: 'object',
  required: ['spec'],
  additionalProperties: false,
  properties: { apiVersion: true, kind: true, metadata: METADATA, spec: { allOf: OPERATOR_RELEASES.flatMap((release) => release[kind] ?? []) } },
}]));
