// @module-tag long

import { expect, it } from 'vitest';
import { findNative } from '../../../src/sim/servers/native.ts';
import { run, trialPlan } from '../../runner/check/races/runs.ts';

it.skipIf(!findNative('psql').there)('libpq connects with its default settings', async () => {
  await expect(run(await trialPlan({ system: `${import.meta.dirname}/libpq.clew.ts` }))).rejects.toThrow('sum 42');
});
