exports.up = async (knex) => {
  await knex.schema.createTable('stock', (table) => table.integer('units'));
  await knex('stock').insert({ units: 10 });
  await knex.schema.createTable('orders', (table) => {
    table.increments();
    table.text('item').unique();
    table.integer('count');
    table.specificType('tags', 'text[]');
  });
};

exports.down = (knex) => knex.schema.dropTable('orders').dropTable('stock');
