import Router from '@koa/router';
import Koa from 'koa';

const router = new Router();
router.get('/users/:id', (ctx) => {
  if (ctx.params.id !== '1') ctx.throw(404, 'no such user');
  ctx.body = { id: 1, query: ctx.query };
});
new Koa().use(router.routes()).use(router.allowedMethods()).listen(process.env.PORT);
