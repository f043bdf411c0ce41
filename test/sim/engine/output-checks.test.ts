import { expect, it } from 'vitest';
import { MessageCheck } from '../../../src/sim/engine/output-checks.ts';

it('a Map in a rare kind of message is a doubt, however late it comes', () => {
  const check = new MessageCheck();
  for (let sent = 0; sent < 1000; sent++) check.add('heartbeat', {});
  expect(check.doubts).toEqual([]);
  check.add('snapshot', { state: new Map() as never });
  expect(check.doubts).toMatchObject([{ name: 'json-messages' }]);
});
