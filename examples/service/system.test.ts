/** A scripted scenario, and simulated runs under random faults. */

import { join } from 'node:path';
import { runTest } from 'clew';
import { scenario } from 'clew/scenario';
import { expect, test } from 'vitest';
import { system } from './system.ts';

// The first test loads the simulator, which can take longer than Vitest's default of 5 s on a busy machine.
test('a seat that was cancelled can be booked again', { timeout: 600_000 }, async () => {
  await scenario({ system }, async (t) => {
    const id = await t.client('anna').book('A1', 'anna').answer();
    await t.client('ben').book('A1', 'ben').isRefused();
    t.crash(1);
    await t.restart(1);
    await t.client('anna').cancel(id).isAcknowledged();
    await t.client('ben').book('A1', 'ben').isAcknowledged();
  });
});

test('the service matches its model under all faults', { timeout: 600_000 }, async () => {
  const { runs } = await runTest({
    system: join(import.meta.dirname, 'system.ts'),
    cluster: 'sim',
    seed: 1,
    runs: 2,
    failFast: true,
  });
  for (const run of runs) expect(run).toMatchObject({ valid: true });
});
