import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { JSONFilePreset } from 'lowdb/node';

const db = await JSONFilePreset('db.json', { visits: [] });
createServer(async (req, res) => {
  await db.update(({ visits }) => visits.push(req.url));
  res.end(await readFile('db.json'));
}).listen(process.env.PORT);
