/** Nodes of Maelstrom in every workload, simulated: the right ones of the examples pass, and the careless ones are found. */

// @module-tag long

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { runTest } from '../../src/public/index.ts';
import { untilFound } from '../servers/decided.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const store = temporaryFolder('maelstrom-nodes');
const run = async (workload: string, program: string, args: readonly string[], more = {}, faults = ['partition']) => {
  const bin = resolve(import.meta.dirname, `../../examples/maelstrom/${program}.ts`);
  const { runs } = await runTest({
    system: 'maelstrom',
    cluster: 'sim',
    storeDirectory: store,
    timeLimitS: 6,
    nodes: 3,
    rate: 50,
    seed: 1,
    workload,
    faults,
    settings: { bin, args, ...more },
    faultIntervalS: 1,
    ...(args.includes('careless') && untilFound),
  });
  return runs.at(-1);
};

async function failsOnlyIfCareless(workload: string, program: string, reason: RegExp): Promise<void> {
  expect(await run(workload, program, [])).toMatchObject({ valid: true, reason: null });
  expect(await run(workload, program, ['careless'])).toMatchObject({
    valid: false,
    reason: expect.stringMatching(reason) as string,
  });
}

it.each([
  ['echo', 'echo', /got "Please echo .*" back/],
  ['unique-ids', 'unique-ids', /both got the id/],
  ['broadcast', 'broadcast', /did not converge on \w+: node n\d lacks \d+/],
  ['register', 'lin-kv', /not linearizable/],
])('%s', failsOnlyIfCareless);

it.each([
  ['g-set', 'set', /no node has it at the end/],
  ['pn-counter', 'counter', /the acknowledged additions make/],
  ['txn-list-append', 'transactions', /./],
  ['kafka', 'logs', /offset \d+ of partition log\d/],
  ['g-counter', 'counter', /the acknowledged additions make/],
  ['txn-rw-register', 'transactions', /./],
])('%s', { tags: ['exhaustive'] }, failsOnlyIfCareless);

it('nodes that are killed are not totally available', async () => {
  expect(await run('echo', 'echo', [], { availability: 1, first: 0 }, ['kill'])).toMatchObject({
    valid: false,
    reason: expect.stringMatching(/operations succeeded, and all have to/) as string,
  });
});
