import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pino from 'pino';
import pinoHttp from 'pino-http';

const file = pino.destination({ dest: 'logs/app.log', mkdir: true, sync: true });
const log = pinoHttp({ logger: pino({ base: null, timestamp: false }, file), quietReqLogger: true, autoLogging: false });
createServer((req, res) => {
  log(req, res);
  req.log.info('a request');
  res.end(readFileSync('logs/app.log'));
}).listen(process.env.PORT);
