import { Run, sourceOf } from './plan';

/** The string before the body of a `describe` or of a scenario. */
const TITLE = /^( *)(?:describe|scenario|test)[^;{]*?(['`])((?:\\.|(?!\2).)*)\2,\s*(?:async )?\([^)]*\) =>/gm;

/** Each file with its series, its needs, and the titles as its source has them. */
export function listing(runs: Run[]): string {
  return [...new Set(runs.map(({ file }) => file))].sort().flatMap((file) => {
    const own = runs.filter((run) => run.file === file);
    const needs = [...new Set(own.flatMap((run) => run.needs.slice(1)))].join(' ');
    const titles = [...sourceOf(file).matchAll(TITLE)]
      .map(([, indent, , title]) => `  ${indent}${title.replace(/\\'/g, '\'')}`);
    return [`${file}: ${own.map(({ target }) => target).join(' ')}${needs && `; needs ${needs}`}`, ...titles];
  }).join('\n');
}
