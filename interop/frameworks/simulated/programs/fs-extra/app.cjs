const { createServer } = require('node:http');
const { pipeline } = require('node:stream/promises');
const { createGzip, gunzipSync } = require('node:zlib');
const fs = require('fs-extra');

createServer(async (_req, res) => {
  await fs.copy('templates', 'work/site');
  await fs.outputJson('work/site/data/a.json', { a: 1 });
  await fs.move('templates', 'work/moved');
  await pipeline(fs.createReadStream('work/moved/page.txt'), createGzip(), fs.createWriteStream('work/page.gz'));
  const tree = await fs.promises.readdir('work', { recursive: true });
  const text = String(gunzipSync(await fs.readFile('work/page.gz')));
  await fs.remove('work');
  const error = await fs.readJson('work/site/data/a.json').catch(({ code, path, syscall }) => [code, path, syscall]);
  res.end(JSON.stringify([tree.sort(), text, error, await fs.pathExists('templates')]));
}).listen(process.env.PORT);
