import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', (error) => console.error(error.message));

export async function GET() {
  const { rows } = await pool.query('select text from notes');
  return Response.json(rows.map(({ text }) => text));
}

export async function POST(request) {
  await pool.query('create table if not exists notes (text text primary key)');
  await pool.query('insert into notes values ($1)', [await request.text()]);
  return new Response(null, { status: 201 });
}
