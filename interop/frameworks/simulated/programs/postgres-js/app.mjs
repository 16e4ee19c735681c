import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import postgres from 'postgres';
import { shop } from '../shop.mjs';

const sql = postgres(process.env.DATABASE_URL);

const app = shop({
  list: () => sql`SELECT * FROM orders ORDER BY id`,
  order: (order, check) =>
    sql.begin(async (tx) => {
      const [{ units }] = await tx`UPDATE stock SET units = units - ${order.count} RETURNING units`;
      const [made] = await tx`INSERT INTO orders ${tx(order)} RETURNING *`;
      check(units);
      return made;
    }),
});

app.get('/streams', async (_request, response) => {
  await sql`CREATE TABLE numbers (n integer)`;
  await pipeline(Readable.from(['1\n2\n', '3\n']), await sql`COPY numbers FROM STDIN`.writable());
  const copied = (await (await sql`COPY numbers TO STDOUT`.readable()).toArray()).join('');
  const pages = [];
  for await (const page of sql`SELECT n FROM numbers WHERE n > ${0}`.cursor(2)) pages.push(page);
  const heard = await new Promise((resolve) =>
    sql.listen('News', resolve, () => sql.notify('News', 'hello')),
  );
  response.json({ copied, pages, heard });
});
