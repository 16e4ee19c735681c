const body = { type: 'object', required: ['count'], properties: { count: { type: 'integer' } } };

export default async function (app) {
  app.get('/', async () => app.stock);
  app.post('/', { schema: { body } }, async (request) => ({ fish: (app.stock.fish += request.body.count) }));
}
