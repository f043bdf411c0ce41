/** Records for `clew/check` as they were written for 0.9.0. */

import assert from 'node:assert/strict';
import { checkEvents, checkOperations, impossible, models, type Model } from 'clew/check';

// Other properties of a record are ignored, also those that tell of a success.
for (const more of [{ status: 200 }, { ok: true }]) {
  for (const seen of [1, 2]) {
    const operations = [
      { client: 0, f: 'write', input: 1, output: null, start: 0, end: 1, ...more },
      { client: 1, f: 'read', input: null, output: seen, start: 2, end: 3, ...more },
    ];
    assert.equal(checkOperations(operations, models.register).valid, seen === 1);
  }
  const events = [
    { kind: 'call', id: 1, f: 'write', value: 1 },
    { kind: 'return', id: 1, ...more },
    { kind: 'call', id: 2, f: 'read' },
    { kind: 'return', id: 2, value: 1, ...more },
  ] as const;
  assert.equal(checkEvents(events, models.register).valid, true);
}

// 0.9.0 gave a model one order of properties. A release that does not has to say that the orders differ.
const asText: Model<unknown, unknown, unknown> = {
  init: null,
  step: (state, { f, input, output }) =>
    f === 'put' ? input : JSON.stringify(state) === JSON.stringify(output) ? state : impossible,
};
const put = { client: 0, f: 'put', input: { id: 1, name: 'a' }, output: null, start: 0, end: 1 };
const get = (name: string) => ({ client: 1, f: 'get', input: null, output: { name, id: 1 }, start: 2, end: 3 });
const { valid, reason = '' } = checkOperations<unknown, unknown, unknown>([put, get('a')], asText);
assert.ok(valid === true || reason.includes('the order of their properties'), reason);
assert.equal(checkOperations<unknown, unknown, unknown>([put, get('b')], asText).valid, false);
