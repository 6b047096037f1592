import type { WriteStream } from 'tty';
import { forTerminal } from './escape';

/** Returns a function that replaces the lines of its previous call. It cuts them to the screen, because the cursor can't leave that. */
export function redrawOn(screen: Pick<WriteStream, 'write' | 'rows' | 'columns'>): (lines: string[]) => void {
  let drawn = 0;
  return (lines) => {
    const visible = lines.slice(0, (screen.rows || 24) - 1).map((line) => `${forTerminal(line).slice(0, (screen.columns || 80) - 1)}\n`);
    const erase = drawn > 0 ? `\x1b[${drawn}F\x1b[J` : '';
    screen.write(erase + visible.join(''));
    drawn = visible.length;
  };
}
