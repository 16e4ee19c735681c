import compression from 'compression';
import express from 'express';

const app = express();
app.set('views', new URL('views', import.meta.url).pathname);
app.set('view engine', 'pug');
app.use(compression());
app.get('/', (_req, res) => res.render('list', { items: Array.from({ length: 300 }, (_, n) => n) }));
app.listen(process.env.PORT);
