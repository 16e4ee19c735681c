const express = require('express');
const { createProxyMiddleware } = require('http-proxy-middleware');

const app = express();
app.get('/v2/cart', (_req, res) => res.cookie('a', '1').cookie('b', '2').json({ items: 2 }));
app.use('/api', createProxyMiddleware({ target: `http://127.0.0.1:${process.env.PORT}/v2` }));
app.listen(process.env.PORT);
