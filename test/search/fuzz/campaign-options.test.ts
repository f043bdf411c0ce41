// @module-tag long

import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { faultKindsOf, survivedFaults } from '../../../nemesis/index.ts';
import { loadAnySystem, systemUnder } from '../../../src/runner/resolve/extensions.ts';
import { resolveFuzz } from '../../../src/search/fuzz/resolve/campaign-options.ts';

it('a campaign warns of options that have no effect on its system', async () => {
  const system = resolve(import.meta.dirname, '../../runner/check/races/wallet.clew.ts');
  const { warning } = await resolveFuzz({ system, feedback: true, trials: 'none' });
  expect(warning).toMatch(/^--feedback has no effect.*\n--trials none has no effect/);
  expect((await resolveFuzz({ system: 'raft', feedback: true })).warning).toBeNull();
});

it('stalls are a default fault only under settings that run Go as WebAssembly', async () => {
  const { system } = await loadAnySystem('etcd');
  const installed = systemUnder(system, { etcd: 'installed' });
  expect(survivedFaults(system).map(({ name }) => name)).toContain('stall');
  expect(survivedFaults(installed).map(({ name }) => name)).not.toContain('stall');
  expect(faultKindsOf(installed).map(({ name }) => name)).toContain('stall');
});
