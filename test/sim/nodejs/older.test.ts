/** Programs that are written for older versions of Node, or that check for an inspector. */

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { simulated } from './programs.ts';

it('functions removed after Node 22 exist, no inspector is open, and node lists its options', async () => {
  const { lines } = await simulated(resolve(import.meta.dirname, 'older/older.cjs'));
  expect(lines).toEqual(['true true true false', 'undefined', 'null true']);
});
