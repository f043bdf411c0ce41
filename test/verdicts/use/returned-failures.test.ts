/**
 * A client that returns a failure, where it should throw it, gets no correct server blamed.
 * @module-tag long
 */

import { expect, it } from 'vitest';
import { readRun } from '../../../src/store/read.ts';
import { temporaryFolder } from '../../temporary-folder.ts';
import { testStore } from './definitions.ts';

const folder = temporaryFolder('returned-failures');

it.each([
  ['write', `new Response('', { status: 503 })`, 'status 503'],
  ['write', 'false', 'returned false'],
  ['cas', `new Response('', { status: 500 })`, 'status 500'],
])('a %s that is not sent and returns %s has an unknown outcome', async (f, result, error) => {
  // A client is replaced after an unknown outcome, so the count is outside it.
  const method = `${f}: async (...args) => ((globalThis.calls = (globalThis.calls ?? 0) + 1) % 3 === 0 ? ${result} : client.${f}(...args))`;
  const fields = `client(node) { const client = base.client(node); return { ...client, ${method} }; }`;
  const { valid, reason, runs } = await testStore(folder, fields);
  const { history } = await readRun(runs[0]?.directory ?? '');
  expect([valid, reason]).toEqual([true, null]);
  expect(history).toContainEqual(
    expect.objectContaining({ f, type: 'info', error: expect.stringContaining(error) as unknown }),
  );
});

it.each([
  ['', 'unknown'],
  [', check: () => undefined', true],
  [', check: (text) => text', false],
])('a request that returns a sentence needs a check: %j', async (check, expected) => {
  const fields = `faultCommands: { backup: { request: async () => 'the backup lacks k0'${check} } }`;
  const { valid, reason } = await testStore(folder, fields, { faults: ['backup'], timeLimitS: 6 });
  expect(valid, reason ?? '').toBe(expected);
});
