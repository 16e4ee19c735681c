import express from 'express';

/**
 * The routes of the programs that use a database. `order` takes from the stock and adds an order in one transaction, and
 * calls `check` with what is left, after both.
 */
export function shop({ order, list }) {
  const check = (left) => {
    if (left < 0) throw Object.assign(new Error('sold out'), { code: 'SOLD_OUT' });
  };
  const codeOf = (error) => error.code ?? error.cause?.code ?? error.parent?.code ?? `${error}`;
  const app = express().use(express.json());
  app.post('/orders', (request, response) =>
    order(request.body, check).then(
      (made) => response.status(201).json(made),
      (error) => response.status(409).json(codeOf(error)),
    ),
  );
  app.get('/orders', async (_request, response) => response.json(await list()));
  app.post('/rush', async (_request, response) => {
    const orders = [1, 2, 3, 4, 5, 6].map((at) => ({ item: `rush ${at}`, count: 3, tags: [] }));
    const outcomes = await Promise.allSettled(orders.map((each) => order(each, check)));
    const refused = outcomes.flatMap(({ reason }) => (reason ? codeOf(reason) : []));
    response.json({ refused, kept: (await list()).length });
  });
  app.listen(process.env.PORT);
  return app;
}
