/** `clew` and `clew/schemas/nights.json`: the runs and the nights that 0.7.0 wrote. */

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { readRun } from 'clew';

/** The run, the hash that it has stored, and the check that failed. */
const expected = [
  ['run', '26c1e910ec19f413', 'monotonic-terms'],
  ['campaign/failures/feed-missed-delete-36817d48', '6cc02b39907b0d59', 'feed'],
] as const;

for (const [name, hash, check] of expected) {
  const { results, notes } = await readRun(`data/nights/${name}`);
  const failed = results?.checks?.filter(({ status }) => status === 'failed').map((one) => one.name);
  assert.deepEqual([results?.hash, failed, notes], [hash, [check], []], name);
}

const require = createRequire(import.meta.url);
const { properties } = require('clew/schemas/nights.json') as { readonly properties: object };
for (const field of Object.keys(require('./data/nights/campaigns.json'))) assert.ok(field in properties, field);
