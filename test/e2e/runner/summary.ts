import { TARGETS } from './declaration';
import { isUncommitted } from './origin';
import { Run } from './plan';
import { Results, State, stateOf } from './record';

const COLUMNS: State[] = ['passed', 'flaky', 'failed', 'never run', 'not applicable'];

const row = (...cells: unknown[]): string => `| ${cells.join(' | ')} |`;

/** The table of the versions that the results are from. */
function origins(runs: Run[], results: Results): string[] {
  const rows = TARGETS.flatMap((target) => {
    const all = runs.filter((run) => run.target === target).flatMap(({ name }) => results[name] ?? [])
      .filter((result) => stateOf(result) === 'passed');
    return [...new Set(all.map(({ version }) => version))].sort().map((version) => {
      const own = all.filter((result) => result.version === version);
      const parts = [own.filter(isUncommitted), own.filter(({ publicImages }) => publicImages)];
      return row(target, version, own.length, ...parts.map(({ length }) => length));
    });
  });
  const parts = ['of these, with uncommitted changes', 'with public images'];
  return [row('series', 'during the development of', 'passed', ...parts), '|---|---|---|---|---|', ...rows];
}

/** Returns tables of the latest results, whatever code they are from. */
export function summaryOf(runs: Run[], results: Results): string {
  const having = (state: State, target?: string): Run[] =>
    runs.filter((run) => run.target === (target ?? run.target) && stateOf(results[run.name]) === state);
  const counts = (target?: string): string =>
    row(target ?? '**all**', ...COLUMNS.map((state) => having(state, target).length));
  const describe = ({ name, target }: Run): string => {
    const { failed = [], skipped = [], unexplained = [] } = results[name] ?? {};
    const titles = [...failed.length ? failed : unexplained, ...skipped].join('; ').replace(/[|<]/g, '\\$&');
    return `\`${name.slice(target.length + 1)}\`${titles && ` (${titles})`}`;
  };
  const gaps = (['failed', 'flaky', 'never run'] as const).flatMap((state) => TARGETS
    .filter((target) => having(state, target).length)
    .map((target) => row(state, target, having(state, target).map(describe).join(', '))));
  const lines = [
    row('series', ...COLUMNS), `|${'---|'.repeat(COLUMNS.length + 1)}`, ...TARGETS.map(counts), counts(),
    ...gaps.length ? ['', row('result', 'series', 'files'), '|---|---|---|', ...gaps] : [],
    '', ...origins(runs, results),
  ];
  return lines.join('\n');
}
