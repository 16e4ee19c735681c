import { expect, test } from 'vitest';
import { readCommand } from '../src/cli/command.ts';

test('an empty -secret.file gets a warning that names it, and an absent one does not', () => {
  const warningsOf = (...argv: string[]) => readCommand(argv, {}).skipped.warnings;
  expect(warningsOf('-secret.file=')).toEqual([expect.stringContaining('-secret.file is empty')]);
  expect(warningsOf()).toEqual([]);
  expect(warningsOf('-secret.file=/run/secret')).toEqual([]);
});
