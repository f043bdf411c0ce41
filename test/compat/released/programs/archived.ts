/** `clew`: the runs and nights that 0.8.0 wrote and archived, and its regression file of version 7. */

import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { checkRegressions, readRun } from 'clew';

/** The run, the hash that it has stored, and the checks that failed. */
const expected = [
  ['upgrade', 'b6bf000ab4354e5d', ['crashes']],
  ['sql', '9520cbdee141eda1', ['updates', 'consistency']],
  ['explained', '6a9d286a0e9aec80', []],
] as const;

for (const [name, hash, checks] of expected) {
  const { results, notes } = await readRun(`data/archived/${name}`);
  const failed = results?.checks?.filter(({ status }) => status === 'failed').map((one) => one.name);
  assert.deepEqual([results?.hash, failed, notes], [hash, checks, []], name);
}

const require = createRequire(import.meta.url);
const { properties } = require('clew/schemas/nights.json') as { readonly properties: object };
for (const field of Object.keys(require('./data/archived/nights.json'))) assert.ok(field in properties, field);

// Only the rules in that file ask for this check.
await assert.rejects(checkRegressions('./operated/flaky.ts'), /unexpected-errors/);
