import { CORE_SCHEMA, NOT_RESOLVED, boolYaml11Tag, defineScalarTag, loadAll, mergeTag } from 'js-yaml';
import { MAX_DEPTH, MAX_DOCUMENT } from '../limits';
import { RawDocument, lineBreaks } from '../stream';
import { resolvePlain } from './values';

const integer = defineScalarTag<number>('tag:yaml.org,2002:int', {
  implicit: true,
  implicitFirstChars: [...'+-0123456789'],
  identify: () => false,
  resolve: (source) => typeof resolvePlain(source) === 'bigint' ? Number(resolvePlain(source)) : NOT_RESOLVED,
});

/** Booleans, integers and equal keys are those of kubectl. */
const OPTIONS = { schema: CORE_SCHEMA.withTags(boolYaml11Tag, integer, mergeTag), json: true, maxDepth: MAX_DEPTH };

/** Reads a file that kubectl rejects, but other tools may apply. Returns `undefined` if it isn't YAML 1.2 either. */
export function documentsOfYaml12(text: string): RawDocument[] | undefined {
  // before each `---`, and between JSON objects that follow each other
  const parts = text.split(/(?<=\n)(?=---(?:\s|$))|(?<=\}\r?\n)(?=\{\s*")/);
  let next = 1;
  try {
    // this parser needs many times the size of a document
    return parts.some(({ length }) => length > MAX_DOCUMENT) ? undefined : parts.flatMap((part) => {
      const start = part.search(/^(?!---[ \t]*(#|$)|%)[ \t]*[^\s#]/m);
      const line = next + lineBreaks(part.slice(0, start));
      next += lineBreaks(part);
      return start === -1 ? [] : loadAll(part, OPTIONS).map((value) => ({ value, line, length: part.length }));
    });
  } catch {
    return undefined;
  }
}
