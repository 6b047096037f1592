// What the user should know before running a script. It has these lines as comments, and the command shows them.
import type { Plan, Target } from './plan';

const START = '-- cdk8s-patterns: ';
const NOTE = new RegExp(`^${START}(.*)\\n`, 'gm');
/** A longer line is a row, which isn't kept while its end is awaited. */
const LONGEST_NOTE = 10000;

/** Returns a text as the start of a comment. */
export function note(text: string): string {
  return START + text.replace(/\p{Cc}/gu, ' ');
}

/** Returns the note for a table with changed rows, if returning rows can refer to them. */
export function noteOnParents({ targets }: Plan, { name, live }: Target): string | undefined {
  const children = targets.filter((one) => one.live.foreignKeys.some(({ parent }) => parent === live.quoted));
  return children.length === 0 ? undefined : note(`warning: if new rows of ${name} have taken the keys of lost ones, `
    + `as after TRUNCATE, the returning rows of ${children.map((child) => child.name).join(', ')} will refer to these`);
}

/** Returns the note for a table whose triggers will fire. */
export function noteOnTriggers({ withoutTriggers }: Plan, { name, live: { triggers } }: Target): string | undefined {
  return withoutTriggers || triggers.length === 0 ? undefined
    : note(`warning: each returning row of ${name} fires ${triggers.join(', ')}: `
      + 'if what that did the first time is still there, add --no-triggers');
}

/** Passes a script on, and reports its notes. */
export async function* withNotes(script: AsyncIterable<Buffer>, report: (line: string) => void): AsyncIterable<Buffer> {
  let rest = '';
  for await (const chunk of script) {
    const text = rest + chunk.toString('latin1');
    [...text.matchAll(NOTE)].forEach(([, line]) => report(Buffer.from(line, 'latin1').toString()));
    rest = text.slice(text.lastIndexOf('\n') + 1).slice(0, LONGEST_NOTE);
    yield chunk;
  }
}
