// What the user should know before running a script. It has these lines as comments, and the command shows them.
import type { Harm } from '../../../terminal';

const START = '-- cdk8s-patterns: ';
const NOTE = new RegExp(`^${START}(.*)\\n`, 'gm');
const HARM = /^harm ([\w-]+): (.*)/s;
const COMPARED = 'the rows follow';
/** A longer line is a row, which isn't kept while its end is awaited. */
const LONGEST_NOTE = 10000;

/** The ids of the harms that a script can do. */
export const ROWS_HARMS = ['reused-key', 'triggers-fire', 'left-out-rows', 'changed-values', 'unknown-rows'] as const;
export type RowsHarm = typeof ROWS_HARMS[number];

/** The line after all notes, and before the first row. */
export const END_OF_NOTES = START + COMPARED;

/** Returns a text as the start of a comment. */
export function note(text: string): string {
  return START + text.replace(/\p{Cc}/gu, ' ');
}

/** Returns the comment for a harm that the script would do. */
export function harmNote(id: RowsHarm, message: string): string {
  return note(`harm ${id}: ${message}`);
}

/** Passes a script on, and reports its notes. `decide` gets its harms before any row is passed on, and may throw. */
export async function* withNotes(
  script: AsyncIterable<Buffer>, report: (line: string) => void, decide: (harms: Harm[]) => void,
): AsyncIterable<Buffer> {
  const harms: Harm[] = [];
  let [rest, isDecided] = ['', false];
  for await (const chunk of script) {
    const text = isDecided ? '' : rest + chunk.toString('latin1');
    const lines = [...text.matchAll(NOTE)].map(([, line]) => Buffer.from(line, 'latin1').toString());
    for (const line of lines) {
      const [, id, message] = HARM.exec(line) ?? [];
      if (line === COMPARED) {
        isDecided = true;
        decide(harms);
        break;
      }
      if (id === undefined) {
        report(line);
      } else {
        harms.push({ id, message });
      }
    }
    rest = text.slice(text.lastIndexOf('\n') + 1).slice(0, LONGEST_NOTE);
    yield chunk;
  }
}
