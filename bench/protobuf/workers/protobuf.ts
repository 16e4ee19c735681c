import { ringCodec } from '@ml/ring';
import { snappyDecode, snappyEncode } from '@ml/wire';
import protobuf from 'protobufjs';
import { sized } from '../../lib/quick.ts';
import { keep, Params, repeated, sample } from '../../lib/workers/measure.ts';
import { makeRing } from '../../ring/workers/rings.ts';

const TURNS = sized(5, 1);
const TURN_MS = sized(50, 2);

/** Prints a figure: the median of protobufjs's CPU time over ours, in alternating turns. */
async function compare(what: string, ours: () => unknown, theirs: () => unknown): Promise<void> {
  const time = async (once: () => unknown): Promise<number> =>
    (
      await sample(
        repeated(() => keep(once())),
        TURN_MS,
      )
    ).nsPerOp;
  const ratios: number[] = [];
  while (ratios.length < TURNS) ratios.push((await time(theirs)) / (await time(ours)));
  console.log(JSON.stringify({ what, unit: '×', value: ratios.sort((a, b) => a - b)[TURNS >> 1] }));
}

const Desc = protobuf.loadSync(process.argv.slice(2)).lookupType('ring.Desc');
for (const [instances, tokens] of [[100, 128], sized([1000, 512], [10, 16])]) {
  const size = `${instances} × ${tokens} tokens`;
  const bytes = ringCodec.encode(makeRing(new Params({ instances, tokens, zones: 3 })));
  const decode = () => Desc.decode(snappyDecode(bytes, { maxBytes: 64 << 20 }));
  const known = ringCodec.decode(bytes);
  await compare(`decode a new ring, ${size}`, () => ringCodec.decode(bytes), decode);
  await compare(`decode a known ring, ${size}`, () => ringCodec.decode(bytes, known), decode);
  await compare(
    `decode a new ring and encode it, ${size}`,
    () => ringCodec.encode(ringCodec.decode(bytes)),
    () => snappyEncode(Desc.encode(decode()).finish()),
  );
}
