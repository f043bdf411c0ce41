import { expect, it } from 'vitest';
import { message } from '../../../src/sim/servers/postgres/messages.ts';
import { awaitsSync } from '../../../src/sim/servers/postgres/waits.ts';

it('silence is a sign of a wait only after bytes that may ask for a response', () => {
  const parse = message('P', '', 'select 1');
  expect(awaitsSync(Buffer.concat([parse, message('E', '', 0)]))).toBe(true);
  const others = [message('Q', 'select 1'), message('H'), Buffer.concat([parse, message('S')]), parse.subarray(0, 8)];
  expect(others.filter(awaitsSync)).toEqual([]);
});
