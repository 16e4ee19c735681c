const http = require('node:http');
const { setTimeout: sleep } = require('node:timers/promises');
const { trace } = require('@opentelemetry/api');
const express = require('express');
const { exporter } = require('./instrumentation.cjs');

const app = express();
app.get('/stock', (req, res) => res.send(req.headers.traceparent.split('-')[1]));
app.get('/order', (_req, res) => {
  trace.getTracer('shop').startActiveSpan('reserve', (span) => {
    http.get(`http://127.0.0.1:${process.env.PORT}/stock`, async (response) => {
      const propagated = (await response.toArray()).join('') === span.spanContext().traceId;
      span.end();
      res.json({ propagated });
    });
  });
});
app.get('/spans', async (_req, res) => {
  while (!exporter.getFinishedSpans().some(({ name }) => name === 'GET /order')) await sleep(10);
  const names = exporter.getFinishedSpans().map(({ name }) => name);
  res.json(names.filter((name) => !name.includes('spans')).sort());
});
app.listen(process.env.PORT);
