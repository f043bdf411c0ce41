/** The example of Yjs, in the simulator. */

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { runDefinition } from '../../verdicts/run-cell.ts';
import { installedExample } from './installed.ts';

const system = installedExample('yjs');

it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])('Yjs is valid under partitions and kills with the seed %i', async (seed) => {
  const { verdict, reason, outcome } = await runDefinition(system, {
    seed,
    faults: ['partition', 'kill'],
    timeLimitS: 8,
  });
  expect(verdict, reason).toBe('valid');
  expect(outcome.verdicts['final-conflicts']?.summary).toMatch(/: [1-9]\d* during a partition/);
});

it.each([
  ['shared-client-id', 'consistency'],
  ['repeats-offline-edits', 'crdt'],
  ['discards-offline-edits', 'crdt'],
])('the mistake %s fails the checker %s', async (bug, checker) => {
  const { outcome } = await runDefinition(system, { faults: ['none'], timeLimitS: 3, settings: { bug } });
  expect(outcome.verdicts[checker]?.valid).toBe(false);
});

it('a map of Yjs fails the rule put-wins, since a put can lose to one that was removed', async () => {
  const wrong = join(dirname(system), 'put-wins.clew.mjs');
  writeFileSync(
    wrong,
    `import { system as yjs } from './yjs.clew.mjs';\nexport const system = { ...yjs, dataTypes: { map: 'put-wins' } };`,
  );
  const { reason } = await runDefinition(wrong, { faults: ['none'], timeLimitS: 15 });
  expect(reason).toContain('under the rule put-wins');
});
