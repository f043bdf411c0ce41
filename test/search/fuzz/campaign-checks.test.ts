import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../../src/core/package.ts';
import { expectedChecks } from '../../../src/search/fuzz/check/campaign-checks.ts';

const withBadDisk = join(packageRoot, 'examples/bad-disk/store.clew.ts');
const defaults = { mutant: null, workload: null, beyondBudget: false, settings: {}, firstSeed: 1, lastSeed: 1 };

it.each([
  ['partition', 1, 'it needs more than 1 node'],
  ['partition', null, 'not drawn by these seeds'],
  ['damage', 1, 'not drawn by these seeds'],
  ['damage:bit-flip', 3, 'only the damage that "badDisk" declares'],
])('a campaign asks for more seeds only if they may draw the fault: %s, --nodes %s', async (fault, nodes, reason) => {
  const checks = await expectedChecks({ ...defaults, system: withBadDisk, nodes, faults: ['kill', fault] });
  expect(checks.find(({ name }) => name === fault)?.reason).toContain(reason);
});
