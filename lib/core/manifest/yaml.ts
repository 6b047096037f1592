import { DUMP_SCHEMA, NOT_RESOLVED, defineScalarTag, dump } from 'js-yaml';

/**
 * Strings that some parser reads as a number or a date, although js-yaml doesn't: Go's parser, which kubectl uses, accepts all that `strconv` does,
 * with `_` anywhere. Parsers of YAML 1.1 in JavaScript accept numbers without digits before the exponent, and dates such as `2001-1-1`.
 *
 * @see https://github.com/kubernetes-sigs/yaml/blob/master/goyaml.v2/resolve.go
 */
const ODD_NUMBER = /^[-+]?(0[oO][-+]?[0-7]+|0[xX][0-9a-fA-F]+|0[bB][-+]?[01]+|\d*\.?\d*([eE][-+]?\d+)?)$|^\d+-\d+-\d+$/;
/** No parser ignores `_` in a string that begins with a letter: `e_8` is read as it is. */
const LETTER = /^[eE]/;

/** Puts strings in quotes that would be read as a number. No value has this type. */
const oddNumber = defineScalarTag<string>('tag:cdk8s-patterns,2026:odd-number', {
  implicit: true,
  identify: () => false,
  resolve: (source) => ODD_NUMBER.test(LETTER.test(source) ? source : source.replace(/_/g, '')) ? source : NOT_RESOLVED,
});

const OPTIONS = { schema: DUMP_SCHEMA.withTags(oddNumber), lineWidth: -1, noRefs: true };

/** Returns YAML that parsers of versions 1.1 and 1.2 read in the same way, including kubectl and PyYAML. */
export function toYaml(content: unknown): string {
  return dump(content, OPTIONS);
}

/** Numbers that YAML 1.1 doesn't have; a first line that begins with a tab. */
const MISREAD = /^(?:[-+]?(0[oO][0-7_]+|0X[0-9a-fA-F_]+|0B[01_]+)$|[-+]_[\d_.]*([eE][-+]?\d+)?$|[-+]?[\d_.]+[eE][-+\d]*_[-+\d_]*$|\t[^\n]*\n)/;
/** Characters that YAML requires to be escaped, or reads as line breaks. */
const UNREADABLE = /[\u007f-\u009f\u2028\u2029\ufffe\uffff]/;

/** Whether kubectl misreads or rejects a string as the YAML writer of cdk8s writes it. */
export function isMisread(text: string, isKey: boolean): boolean {
  return MISREAD.test(text) || UNREADABLE.test(text) || (isKey && text === '<<');
}
