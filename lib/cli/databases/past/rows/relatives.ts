// The tables around those that a user has named, by the foreign keys of the past.
import type { ForeignKey, Table } from './table';

/** Returns the foreign keys by which rows are followed. Those of a partitioned table also cover its partitions. */
export function linksOf({ foreignKeys }: Table): ForeignKey[] {
  return foreignKeys.filter(({ isInherited }) => !isInherited);
}

/** Returns the other tables that refer to these, directly or through those for which `passesOn` holds. */
export function referringTo(tables: Table[], all: Table[], passesOn: (table: Table) => boolean): Table[] {
  const found = new Set(tables);
  // the loop also visits what it adds
  for (const table of found) {
    if (tables.includes(table) || passesOn(table)) {
      all.filter((other) => refersTo(other, table)).forEach((other) => found.add(other));
    }
  }
  return [...found].slice(tables.length);
}

/** Returns the other tables to which these refer. */
export function parentsOf(tables: Table[], all: Table[]): Table[] {
  return all.filter((other) => !tables.includes(other) && tables.some((table) => refersTo(table, other)));
}

/** Orders tables so that a trigger can read the parent of its row. */
export function parentsFirst(tables: Table[]): Table[] {
  const [seen, ordered] = [new Set<Table>(), [] as Table[]];
  const visit = (table: Table): void => {
    if (!seen.has(table)) {
      seen.add(table);
      tables.filter(({ quoted }) => table.foreignKeys.some(({ parent }) => parent === quoted)).forEach(visit);
      ordered.push(table);
    }
  };
  tables.forEach(visit);
  return ordered;
}

function refersTo(child: Table, { quoted }: Table): boolean {
  return linksOf(child).some(({ parent }) => parent === quoted);
}
