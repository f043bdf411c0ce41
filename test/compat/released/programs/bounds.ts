/** Options of 0.11.0 for reading histories, and bounds on timed-out calls. */

import assert from 'node:assert/strict';
import { checkLinearizable, historyOf, models, readColumns, withInit, type TimeoutBounds } from 'clew';
import { checkOperations, type TimeoutBounds as BoundsOfCheck } from 'clew/check';
import transform from './vault/clock.ts';

const west = await readColumns('data/vault/clients/west.jsonl', { rename: { 'final-look': 'read' }, transform, init: 0 });
assert.deepEqual(historyOf(west.columns).map(({ f }) => f), ['read', 'read', 'read', 'read']);
assert.equal(checkLinearizable(west.columns, withInit(models.register, 0)).valid, false);

// A write timed out, and took effect after three later reads.
const { columns } = await readColumns('data/vault/late.jsonl');
const within = (timeoutBounds: TimeoutBounds) => checkLinearizable(columns, models.register, { timeoutBounds }).valid;
assert.equal(within({ effects: 1, delay: 8 }), true);
assert.equal(within({ effects: 0 }), false);
assert.equal(within({ delay: 1 }), false);

const timeoutBounds: BoundsOfCheck = { effects: 0 };
const operations = [
  { client: 0, f: 'push-front', input: 1, output: null, start: 0, end: 1 },
  { client: 0, f: 'pop-back', input: null, output: 1, start: 2, end: 3 },
];
assert.equal(checkOperations(operations, models.deque, { timeoutBounds }).valid, true);
