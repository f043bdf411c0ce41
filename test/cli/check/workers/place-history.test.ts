import { join } from 'node:path';
import { expect, it } from 'vitest';
import { placeInterruptibly } from '../../../../src/cli/check/workers/place-history.ts';
import { packageRoot } from '../../../../src/core/package.ts';
import { readColumnsSync } from '../../../../src/history/read-columns.ts';

const { columns, bytes } = readColumnsSync(join(packageRoot, 'examples/histories/register.jsonl'));
const assignment = { columns, bytes, options: { atLeast: 'linearizable' } } as const;

it('a check that outlasts its head start gets the same verdict from a worker', { tags: ['long'] }, async () => {
  const here = await placeInterruptibly(assignment, undefined, () => 0);
  let readings = 0;
  const inWorker = await placeInterruptibly(assignment, undefined, () => 1000 * readings++);
  expect(readings).toBe(2);
  expect(here.valid).toBe(false);
  expect(inWorker.valid).toBe(false);
  expect(inWorker.reason).toBe(here.reason);
});
