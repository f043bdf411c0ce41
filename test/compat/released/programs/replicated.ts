/** `clew`: the runs and the regression file that 0.5.0 wrote, and the types that it added. */

import assert from 'node:assert/strict';
import { checkRegressions, readRun, UsageError, type RegressionOptions } from 'clew';
import type { AnyTrouble, Trouble } from 'clew/fault';
import type { HarOptions, ServerDefinition, System } from 'clew/system';

/** The run, the hash that it has stored, and a checker with its verdict. */
const expected = [
  ['reactive', '8530e6b34d08ed2c', 'replicas-agree', true],
  ['sites/failures/unique-ids-duplicate', 'f547393c00ac3a2b', 'unique-ids', false],
  ['tables', '9a20344ea04e4361', 'races', false],
  ['compose', '88a6664dfd1cf777', 'test-commands', false],
] as const;

for (const [name, hash, checker, valid] of expected) {
  const { results, notes } = await readRun(`data/${name}`);
  assert.deepEqual([results?.hash, results?.checkers[checker]?.valid, notes], [hash, valid, []], name);
}
assert.equal((await readRun('data/reactive')).results?.coverage?.leaderChanges, 2);

const fixed: RegressionOptions = { variations: 2, budgetS: 60, settings: { mistake: 'none' } };
await checkRegressions('./fixes/wallets.ts', fixed);
await assert.rejects(checkRegressions('./fixes/wallets.ts'), /wrong answer \(deposit\)/);
await assert.rejects(checkRegressions('raft'), UsageError);

const trouble: Trouble = { kind: 'client', thread: 0 };
export const troubles: readonly AnyTrouble[] = [trouble, { kind: 'quiet' }];
export const project: ServerDefinition['compose'] = { file: 'compose.yml', nodes: ['web'], others: ['db'] };
export const recording: HarOptions = { host: 'node', reads: /^POST \/search/ };
export const protocol: Partial<System> = { claims: ['one-leader-per-term'], testSettings: { snapshotEvery: 20 } };
