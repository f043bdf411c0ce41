/** A remembered password hash must be indistinguishable from a computed one, or a run would depend on earlier runs. */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { rememberingHashes } from '../../../src/sim/nodejs/loader/password-hashes.ts';

it('a hash that is computed for the first time does not read the clock', () => {
  const require = createRequire(import.meta.url);
  const path = require.resolve('bcryptjs');
  let readings = 0;
  const module = { exports: {} };
  const scope = { module, exports: module.exports, require, setTimeout, Date: { now: () => readings++ } };
  runInNewContext(rememberingHashes(path, readFileSync(path, 'utf8'), scope), scope);
  const { hashSync } = module.exports as { readonly hashSync: (text: string, cost: number) => string };
  const first = hashSync('a password that no other test has', 4);
  expect(hashSync('a password that no other test has', 4)).toBe(first);
  expect(readings).toBe(0);
});
