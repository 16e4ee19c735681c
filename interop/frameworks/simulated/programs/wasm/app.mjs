import { createServer } from 'node:http';

// A module that exports add(i32, i32).
const bytes = Buffer.from('0061736d0100000001070160027f7f017f030201000707010361646400000a09010700200020016a0b', 'hex');
createServer(async (_req, res) => {
  const { instance } = await WebAssembly.instantiate(bytes);
  const packed = new Blob([String(instance.exports.add(2, 3))]).stream().pipeThrough(new CompressionStream('gzip'));
  res.end(await new Response(packed.pipeThrough(new DecompressionStream('gzip'))).text());
}).listen(process.env.PORT);
