import { InputError } from '../terminal';

/** The API server accepts 3 MiB for an object. */
const MAX_DOCUMENT_MIB = 8;
export const MAX_DOCUMENT = MAX_DOCUMENT_MIB * 1024 ** 2;
/** Limits for one source, with all aliases expanded. */
export const MAX_VALUES = 4_000_000;
export const MAX_CHARACTERS = 128 * 1024 ** 2;
export const MAX_DEPTH = 200;

export const tooLarge = (place: string): InputError =>
  new InputError(`${place} is a document of more than ${MAX_DOCUMENT_MIB} MiB: split it into documents with ---`);

export const tooDeep = (place: string): InputError =>
  new InputError(`${place} is nested more than ${MAX_DEPTH} levels deep: check for a YAML alias that contains itself`);

export const tooMany = (place: string): InputError =>
  new InputError(`${place} has too many values: remove nested YAML aliases, or split the manifests`);

/** Refuses a large document before it is parsed, unless it may be a list of objects, as `kubectl get` prints it. */
export function checkLength(text: string, place: string): void {
  if (text.length > MAX_DOCUMENT && !/^\s*\[|\bkind["']?[ \t]*:[ \t]*["']?\w*List\b/.test(text)) {
    throw tooLarge(place);
  }
  // nearly each value ends with one of these
  if (text.length > MAX_DOCUMENT && text.split(/[,\n]/, MAX_VALUES).length === MAX_VALUES) {
    throw tooMany(place);
  }
}
