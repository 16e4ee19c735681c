import { DataTypes, Sequelize } from 'sequelize';
import { shop } from '../shop.mjs';

const db = new Sequelize(process.env.DATABASE_URL, { logging: false, define: { timestamps: false } });
const Stock = db.define('stock', { units: DataTypes.INTEGER });
const Order = db.define('order', {
  item: { type: DataTypes.TEXT, unique: true },
  count: DataTypes.INTEGER,
  tags: DataTypes.ARRAY(DataTypes.TEXT),
});
await db.sync();
await Stock.findOrCreate({ where: { id: 1 }, defaults: { units: 10 } });

shop({
  list: () => Order.findAll({ order: ['id'] }),
  order: (order, check) =>
    db.transaction(async (transaction) => {
      const stock = await Stock.findByPk(1, { transaction, lock: true });
      await stock.update({ units: stock.units - order.count }, { transaction });
      const made = await Order.create(order, { transaction });
      check(stock.units);
      return made;
    }),
});
