import { readFileSync } from 'fs';
import { join } from 'path';

/** Returns the code blocks in a language below a second-level heading. `page` is relative to the repository. */
export function blocksOf(page: string, heading: string, language: string): string[] {
  const sections = readFileSync(join(__dirname, '..', page), 'utf8').split(/^## /m);
  const section = sections.find((text) => text.toLowerCase().startsWith(`${heading.toLowerCase()}\n`)) ?? '';
  return [...section.matchAll(/^```(\w+)\n(.*?)^```/gms)].filter(([, name]) => name === language).map(([, , block]) => block);
}
