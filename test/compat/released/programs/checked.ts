/** `clew`: the runs that 0.6.0 wrote, with the result of each check, and its regression file with a measured rate. */

import assert from 'node:assert/strict';
import { checkRegressions, readRun } from 'clew';

/** The run, the hash that it has stored, and the check that failed. */
const expected = [
  ['feed/failures/feed-missed-delete-36817d48', '6cc02b39907b0d59', 'feed'],
  ['bad-disk', '0938d91563249296', 'feed'],
  ['damaged', '1b4d00331ce85a80', 'unique-ids'],
] as const;

for (const [name, hash, check] of expected) {
  const { results, notes } = await readRun(`data/${name}`);
  const failed = results?.checks?.filter(({ status }) => status === 'failed').map((one) => one.name);
  assert.deepEqual([results?.hash, failed, notes], [hash, [check], []], name);
}

await checkRegressions('./feed/feed.ts', { variations: 4, settings: { mistake: 'none' } });
await assert.rejects(checkRegressions('./feed/feed.ts'), /feed: missed \(delete\)/);
