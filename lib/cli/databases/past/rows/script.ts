import { comparison } from './comparison';
import type { Dialect, SqlClient } from './dialect';
import type { RowsHarm } from './notes';
import { tablesOf } from './plan';
import { tablesIn } from './table';

/** The options of --rows. */
export interface RowsRequest {
  readonly database: string;
  readonly owner: string;
  readonly tables: string[];
  readonly withoutTriggers: boolean;
  readonly allowed: RowsHarm[];
}

/**
 * Returns the statements with which the copy prints the script. It throws if the rows of a table can't return. Without
 * a live server, it assumes the tables of the past.
 */
export async function statementsForCopy(
  sql: Dialect, { tables: names, ...request }: RowsRequest, copy: SqlClient, live?: SqlClient,
): Promise<AsyncIterable<string>> {
  const [past, tables = past] = await Promise.all((live ? [copy, live] : [copy])
    .map(async (client) => tablesIn(await client.query(sql.catalog(request.owner)))));
  return comparison(sql, { ...request, tables, ...tablesOf(names, past, tables) }, copy, live);
}
