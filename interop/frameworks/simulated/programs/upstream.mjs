// The routes that the HTTP clients call.
import express from 'express';

export const origin = `http://127.0.0.1:${process.env.PORT}`;
export const app = express();
app.use(express.json());
app.get('/v2/stock', (_req, res) => res.json({ left: 7 }));
app.get('/stock', (_req, res) => res.redirect(308, '/v2/stock'));
app.post('/echo', (req, res) => res.json(req.body));
app.post('/form', (_req, res) => res.redirect(303, '/v2/stock'));
app.get('/loop', (_req, res) => res.redirect('/loop'));
app.get('/endless', (_req, res) => void res.write('first'));
app.get('/never', () => {});
app.listen(process.env.PORT);
