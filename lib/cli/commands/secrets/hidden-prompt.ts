import { InputError } from '../../terminal';

/** The lines of a pasted text arrive within this time, and must not be left for the shell. */
const PASTE_MS = 150;
const KEYS = { interrupt: '\x03', end: '\x04', erase: ['\b', '\x7f'], eraseAll: '\x15', escape: '\x1b' };

/** Prompts on the terminal without showing the answer. Returns it with its line breaks. */
export async function askHidden(question: string): Promise<Buffer> {
  const { stdin, stderr } = process;
  stdin.setRawMode(true).setEncoding('utf8');
  stderr.write(`${question} `);
  let [typed, timer]: [string[], NodeJS.Timeout?] = [[]];
  try {
    await new Promise<void>((resolve, reject) => stdin.on('end', resolve).on('data', (chunk: string) => {
      clearTimeout(timer);
      for (const character of chunk) {
        if (KEYS.erase.includes(character)) {
          typed.pop();
        } else if (character === KEYS.eraseAll) {
          typed = [];
        } else if (character !== KEYS.end) {
          typed.push(character);
        }
      }
      if (chunk.includes(KEYS.interrupt)) {
        reject(new InputError('stopped at the prompt: nothing was changed'));
      } else if (/[\r\n]$/.test(chunk) || chunk.endsWith(KEYS.end)) {
        timer = setTimeout(resolve, PASTE_MS);
      }
    }).resume());
  } finally {
    stdin.removeAllListeners('data').setRawMode(false).pause();
    stderr.write('\n');
  }
  if (typed.includes(KEYS.escape)) {
    throw new InputError('an arrow or another special key was pressed, and nothing was changed: '
      + 'type the value again, and correct it only with Backspace');
  }
  return Buffer.from(typed.join('').replace(/\r\n?/g, '\n'));
}
