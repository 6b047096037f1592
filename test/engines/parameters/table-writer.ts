import { ParameterDefinition, isOfSeries, limitsOf } from '../../../lib/engines/parameter-table';

const WIDTH = 140;

/** A parameter as one server lists it. */
export type Listed = Pick<ParameterDefinition, 'name' | 'values' | 'unit'>;

const valuesOf = (listed?: Listed): string => [listed?.values.join('|'), listed?.unit].filter(Boolean).join(' ');

/** Returns the text of a table, with one row for all parameters that have the same definition. */
export function writeTable(definitions: ParameterDefinition[]): string {
  const rows = new Map<string, string[]>();
  for (const definition of definitions) {
    const { name, first, last } = definition;
    const head = valuesOf(definition) + (first || last ? ` @${first}..${last}` : '');
    rows.set(head, [...rows.get(head) ?? [], name]);
  }
  return [...rows.keys()].sort().map((head) => writeRow(head, rows.get(head)!.sort())).join('');
}

function writeRow(head: string, [firstName, ...names]: string[]): string {
  const lines = [`${head}: ${firstName}`];
  for (const name of names) {
    const line = lines.pop()!;
    lines.push(...line.length + name.length < WIDTH ? [`${line} ${name}`] : [line, `  ${name}`]);
  }
  return `${lines.join('\n')}\n`;
}

/** Adds what a server of one of the `supported` series lists. Nothing is removed or narrowed, because releases have accepted it. */
export function renewed(table: ParameterDefinition[], listed: Listed[], series: string, supported: string[]): ParameterDefinition[] {
  const names = new Set([...table, ...listed].map(({ name }) => name));
  return [...names].flatMap((name) => {
    const ofServer = listed.find((one) => one.name === name);
    const bySeries = supported.map((each) => {
      const known = table.find((one) => one.name === name && isOfSeries(one, each));
      return each === series && ofServer !== undefined ? widened(known, ofServer) : known;
    });
    return joinSeries(bySeries, supported);
  });
}

/** Keeps a format, which is more exact than the server's list, and a definition of another type, which needs a review. */
function widened(known: Listed | undefined, listed: Listed): Listed {
  if (known === undefined) {
    return listed;
  }
  const [ours, theirs] = [known, listed].map(({ values }) => limitsOf(values[0]));
  if (ours && theirs && known.unit === listed.unit) {
    const min = theirs[0] < ours[0] ? theirs[0] : ours[0];
    const max = theirs[1] > ours[1] ? theirs[1] : ours[1];
    return { ...known, values: [`${min}..${max}`] };
  }
  const areKeywords = !ours && !theirs && [known, listed].every(({ values }) => !values[0].startsWith('<'));
  return areKeywords ? { ...known, values: [...new Set([...known.values, ...listed.values])] } : known;
}

/** Joins the equal definitions of consecutive series. */
function joinSeries(bySeries: (Listed | undefined)[], supported: string[]): ParameterDefinition[] {
  const joined: ParameterDefinition[] = [];
  for (const [i, listed] of bySeries.entries()) {
    if (listed !== undefined) {
      const previous = valuesOf(bySeries[i - 1]) === valuesOf(listed) ? joined.pop() : undefined;
      const first = previous?.first ?? (i === 0 ? '' : supported[i]);
      joined.push({ ...listed, first, last: i === supported.length - 1 ? '' : supported[i] });
    }
  }
  return joined;
}
