const client = require('prom-client');
const app = require('express')();

client.collectDefaultMetrics();
const orders = new client.Counter({ name: 'orders_total', help: 'Orders.' });
app.get('/metrics', async (_req, res) => {
  orders.inc();
  const text = await client.register.metrics();
  console.log(text);
  res.send(text.match(/^(orders_total \d+|# TYPE nodejs_(heap|eventloop).*)$/gm).join('\n'));
});
app.listen(process.env.PORT);
