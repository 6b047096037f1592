import type { k8s } from 'cdk8s-plus-28';
import type { Check } from '../core';
import type { PodTemplate } from '../pod';

const BYTE_ORDER_MARK = '\ufeff';
const SHELL = /^#!.*\b(ba|da|a|k|z)?sh\b/;

/** Warns of scripts and variables that were saved on Windows. Most other files work with either line ending. */
export function warnOfLineEndings(check: Check, pod: PodTemplate, texts: [path: string, text: string][], env: k8s.EnvVar[]): void {
  for (const [path, text] of texts) {
    const isStarted = pod.starts(path);
    const isScript = isStarted || path.endsWith('.sh') || SHELL.test(text);
    check.should(!isScript || !/^[^\n]*\r\n/.test(text), 'windows-line-endings',
      `the script ${path} has CRLF line endings, so it fails with "not found" or "no such file or directory": `
      + 'save it with LF, and set eol=lf for it in .gitattributes');
    check.should(!isStarted || !text.startsWith(BYTE_ORDER_MARK), 'windows-line-endings',
      `the script ${path} begins with a byte order mark, so it fails with "exec format error": save it as UTF-8 without one`);
  }
  for (const { name, value = '' } of env) {
    check.should(!/^[^\r\n]+\r$/.test(value), 'windows-line-endings',
      `${name} ends with a carriage return, like a line of a file with CRLF line endings: trim it`);
  }
}
