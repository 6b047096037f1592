import { readFileSync, readdirSync } from 'fs';
import { join } from 'path';

/** The pages of the manual, relative to the repository. */
export const MANUAL = ['guide', 'how-to', 'reference', 'explanation'].flatMap((part) =>
  readdirSync(join(__dirname, '../docs', part)).filter((file) => file.endsWith('.md')).sort().map((file) => `docs/${part}/${file}`));

/** Returns the code blocks in a language below a second-level heading. `page` is relative to the repository. */
export function blocksOf(page: string, heading: string, language: string): string[] {
  const sections = readFileSync(join(__dirname, '..', page), 'utf8').split(/^## /m);
  const section = sections.find((text) => text.toLowerCase().startsWith(`${heading.toLowerCase()}\n`)) ?? '';
  const blocks = [...section.matchAll(/^( *)```(\w+)\n(.*?)^\1```/gms)].filter(([, , name]) => name === language)
    .map(([, indent, , block]) => block.replace(new RegExp(`^${indent}`, 'gm'), ''));
  if (blocks.length === 0) throw new Error(`${page} has no block of ${language} below the heading "${heading}"`);
  return blocks;
}
