/** `clew`: the runs that 0.9.0 wrote. */

import assert from 'node:assert/strict';
import { readRun } from 'clew';

/** The run, the hash that it has stored, its verdict, and the number of notes. That of the last one says that it was judged again. */
const expected = [
  ['sessions', 'c95989cb0eae16dd', false, 0],
  ['documents', '4e3bdecf784a714d', false, 0],
  ['subjects', '5105d10aa110c54b', false, 0],
  ['restarted', 'd51f88616681f086', true, 1],
] as const;

for (const [name, ...stored] of expected) {
  const { results, notes } = await readRun(`data/weak/${name}`);
  assert.deepEqual([results?.hash, results?.valid, notes.length], stored, name);
}
