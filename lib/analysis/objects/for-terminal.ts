/** Control characters, line separators, lone surrogates, and the characters that change the direction of text. */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/** Escapes a string so that it is one line, without escape sequences for the terminal. */
export function forTerminal(text: string): string {
  return text.replace(UNPRINTABLE, (character) => character === '\n' ? '\\n' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
