import { Token, erase } from './mysql-tokens';

/** MariaDB's collations, each with the nearest one of MySQL. */
const COLLATIONS: [RegExp, string][] = [
  [/^utf8mb4_uca1400_(?:nopad_)?(ai_ci|as_ci|as_cs)$/, 'utf8mb4_0900_$1'],
  [/^utf8mb4_(?:general|unicode|unicode_520)_nopad_ci$/, 'utf8mb4_0900_ai_ci'],
  [/^utf8mb4_nopad_bin$/, 'utf8mb4_0900_bin'],
  [/^(utf8|utf8mb3|ucs2|utf16|utf32)_uca1400_ai_ci$/, '$1_unicode_520_ci'],
];
const PROGRAM = /^(TRIGGER|PROCEDURE|FUNCTION|EVENT)$/;
/** After these words, a name with a dot is that of a database, and not of a table or an alias. */
const BEFORE_OBJECT = /^(FROM|JOIN|INTO|UPDATE|TABLE|TRUNCATE|VIEW|EXISTS|REFERENCES|LIKE|CALL)$/;

/** Replaces the collations that MySQL lacks, and adds each to `changes`. */
export function replaceCollations(tokens: Token[], changes: Set<string>): void {
  for (const token of tokens.filter(({ word }) => /_(UCA1400|NOPAD)_/.test(word))) {
    const name = token.text.toLowerCase();
    const [pattern, replacement] = COLLATIONS.find(([one]) => one.test(name)) ?? [];
    if (pattern !== undefined) {
      token.text = name.replace(pattern, replacement!);
      changes.add(`${name} to ${token.text}`);
    }
  }
}

/** Removes the definer of a view or a stored program, which the owner then becomes. Returns whether it had one. */
export function removeDefiner(tokens: Token[]): boolean {
  const kind = kindIn(tokens);
  const start = tokens.slice(0, kind).findIndex(({ word }, i) => word === 'DEFINER' && tokens[i + 1].word === '=');
  if (start < 0) {
    return false;
  }
  const security = tokens.slice(0, kind).findIndex(({ word }, i) => i > start && word === 'SQL');
  erase(tokens.slice(start, security < 0 ? kind : security));
  return true;
}

/** Removes the names of these databases before those of their objects. The body of a stored program stays as it is. */
export function removeQualifiers(tokens: Token[], databases: Set<string>): void {
  const kind = kindIn(tokens);
  const isProgram = kind > 0 && PROGRAM.test(tokens[kind].word);
  const body = isProgram ? tokens.findIndex(({ word }, i) => i > kind && /^(\(|FOR|SCHEDULE|)$/.test(word)) : undefined;
  const isIndex = tokens.slice(1, 3).some(({ word }) => word === 'INDEX');
  let before = '';
  tokens.slice(0, body).forEach((token, i) => {
    if (before !== '.' && tokens[i + 1]?.word === '.' && databases.has(token.name)) {
      const isCertain = isProgram || isIndex || BEFORE_OBJECT.test(before) || /^[.(]$/.test(tokens[i + 3]?.word);
      erase(isCertain ? [token, tokens[i + 1]] : []);
    }
    before = token.word === '(' ? before : token.word;
  });
}

/** Returns the index of the word that says which view or stored program a statement defines, or 0. */
function kindIn(tokens: Token[]): number {
  const index = tokens.findIndex(({ word }) => PROGRAM.test(word) || /^(VIEW|TABLE|INDEX)$/.test(word));
  return /^(CREATE|ALTER|DROP)$/.test(tokens[0].word) ? Math.max(index, 0) : 0;
}
