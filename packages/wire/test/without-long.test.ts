import { ProtobufReader, ProtobufWriter } from '@ml/wire';
import protobuf from 'protobufjs';
import { expect, onTestFinished, test } from 'vitest';

test("64-bit numbers stay exact in a program that has turned off protobufjs's Long", () => {
  const { Long } = protobuf.util;
  const use = (type: unknown): void => {
    Object.assign(protobuf.util, { Long: type });
    protobuf.configure();
  };
  use(undefined);
  onTestFinished(() => use(Long));

  const signed = [1_799_129_913, 1_799_129_913_000, -1, -(2 ** 40)];
  const unsigned = [1n, 2n ** 53n + 1n, 2n ** 64n - 1n];
  const writer = new ProtobufWriter();
  for (const value of signed) writer.int64(1, value);
  for (const value of unsigned) writer.uint64(2, value);

  const reader = new ProtobufReader(writer.finish());
  const read: unknown[] = [];
  while (reader.next()) read.push(reader.field === 1 ? reader.int64() : reader.uint64());
  expect(read).toEqual([...signed, ...unsigned]);
});
