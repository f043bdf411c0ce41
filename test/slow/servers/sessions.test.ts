/** The examples of sessions on real processes. They need root, and the servers that .ci/install-release installs. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../src/core/package.ts';
import type { TestOptions } from '../../../src/runner/resolve/test-options.ts';
import { decided, untilFound } from '../../servers/decided.ts';
import { temporaryFolder } from '../../temporary-folder.ts';

const storeDirectory = temporaryFolder('sessions');
const timeout = 1_200_000;

async function lastRun(example: string, options: Partial<TestOptions>) {
  const system = join(packageRoot, 'examples', `${example}.ts`);
  const usual = { faults: ['partition'], timeLimitS: 30, rate: 40, seed: 1, storeDirectory };
  return (await decided({ system, cluster: 'netns', ...usual, ...options })).runs.at(-1);
}

it.for([
  ['postgres-standbys', 'append-sessions'],
  ['mongodb-sessions', 'set-sessions'],
] as const)('%s is causally consistent under %s', { timeout }, async ([example, workload]) => {
  const run = await lastRun(example, { workload });
  expect(run?.valid, JSON.stringify(run)).toBe(true);
});

it.for([
  ['postgres-standbys', { wait: false }, /not CC/],
  ['mongodb-sessions', { sessions: false }, /not CC/],
  // A failover also loses the writes that no session has read.
  ['mongodb-sessions', { w: 1, read: 'local' }, /not CC|was acknowledged, and no node has it/],
] as const)('%s breaks its guarantee with %j', { timeout }, async ([example, settings, reason]) => {
  const run = await lastRun(example, { settings, ...untilFound });
  expect(run?.valid, JSON.stringify(run)).toBe(false);
  expect(run?.reason).toMatch(reason);
});
