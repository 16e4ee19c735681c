const { readFile } = require('node:fs/promises');
const { setTimeout: sleep } = require('node:timers/promises');
const express = require('express');
const winston = require('winston');

const logger = winston.createLogger({
  format: winston.format.json(),
  transports: [
    new winston.transports.File({ filename: 'logs/error.log', level: 'error' }),
    new winston.transports.File({ filename: 'logs/combined.log' }),
    new winston.transports.Console({ format: winston.format.simple() }),
  ],
});
const app = express();
app.get('/:level', async (req, res) => {
  logger.log(req.params.level, 'a request', { path: req.path });
  const file = req.params.level === 'error' ? 'logs/error.log' : 'logs/combined.log';
  let text = '';
  while (!text.includes(req.path)) text = await sleep(10).then(() => readFile(file, 'utf8')).catch(() => '');
  res.send(text);
});
app.listen(process.env.PORT);
