import { sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, pgTable, serial, text, timestamp } from 'drizzle-orm/pg-core';
import { shop } from '../shop.mjs';

const stock = pgTable('stock', { units: integer() });
const orders = pgTable('orders', {
  id: serial(),
  item: text(),
  count: integer(),
  tags: text().array(),
  due: timestamp({ withTimezone: true }),
});
const db = drizzle(process.env.DATABASE_URL);
const all = db.select().from(orders).orderBy(orders.id).prepare('all orders');

shop({
  list: () => all.execute(),
  order: (order, check) =>
    db.transaction(async (tx) => {
      const less = sql`${stock.units} - ${order.count}`;
      const [{ units }] = await tx.update(stock).set({ units: less }).returning();
      const [made] = await tx.insert(orders).values(order).returning();
      check(units);
      return made;
    }),
});
