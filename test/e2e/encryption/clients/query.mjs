// Prints a line for each driver: its name, and its result of the query in the argument or its error.
import { defineContract, postgres18, postgresDriver } from '@prisma/orm-postgres/contract-builder';
import prisma from '@prisma/orm-postgres/runtime';
import pg from 'pg';
import postgres from 'postgres';
import postgres3 from 'postgres-3';

const [query, url] = [process.argv[2], process.env.URI];
const drivers = {
  'node-postgres': async () => (await new pg.Pool({ connectionString: url }).query(query)).rows,
  'postgres.js': () => postgres(url).unsafe(query),
  'postgres.js-3': () => postgres3(url).unsafe(query),
  'Prisma': () => {
    const requiredCapabilities = [...postgres18, ...postgresDriver];
    const db = prisma({ contract: defineContract({ requiredCapabilities }, () => ({ models: {} })), url });
    return db.query(db.raw.sql(Object.assign([query], { raw: [query] })).returnsRow({ result: 'pg/text@1' }).build());
  },
};

for (const [name, rows] of Object.entries(drivers)) {
  try {
    console.log(name, (await rows())[0].result);
  } catch (error) {
    console.log(name, `${error} ${error.cause ?? ''}`.replaceAll('\n', ' '));
  }
}
process.exit();
