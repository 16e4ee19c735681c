import knex from 'knex';
import { shop } from '../shop.mjs';
import config from './knexfile.js';

const db = knex(config);

shop({
  list: () => db('orders').orderBy('id'),
  order: (order, check) =>
    db.transaction(async (tx) => {
      const [{ units }] = await tx('stock').decrement('units', order.count).returning('units');
      const [made] = await tx('orders').insert(order).returning('*');
      check(units);
      return made;
    }),
});
