import { Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';
import { shop } from '../shop.mjs';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const db = new Kysely({ dialect: new PostgresDialect({ pool }) });

shop({
  list: () => db.selectFrom('orders').selectAll().orderBy('id').execute(),
  order: (order, check) =>
    db.transaction().execute(async (tx) => {
      const take = tx.updateTable('stock').set((eb) => ({ units: eb('units', '-', order.count) }));
      const { units } = await take.returning('units').executeTakeFirst();
      const made = await tx.insertInto('orders').values(order).returningAll().executeTakeFirst();
      check(units);
      return made;
    }),
});
