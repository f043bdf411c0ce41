import { expect, it } from 'vitest';
import { unknownName } from '../../src/core/errors.ts';

it('the error for an unknown name lists each known name once', () => {
  expect(unknownName('fault', 'defragment', ['kill', 'pause', 'kill']).message).toContain('(known: kill, pause)');
});
