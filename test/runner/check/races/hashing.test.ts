// @module-tag long

import { scenario } from 'clew/scenario';
import { afterAll, expect, it, vi } from 'vitest';
import { system } from './hashing.clew.ts';
import { run, trialPlan } from './runs.ts';

afterAll(() => vi.unstubAllEnvs());

it('a service that relies on different salts passes, and its clients see the environment', async () => {
  vi.stubEnv('LOGIN_PATH', '/from-the-environment');
  const outcome = await run(
    await trialPlan({ system: `${import.meta.dirname}/hashing.clew.ts` }, { count: 3, moves: ['overtake'] }),
  );
  expect(outcome.failures).toEqual([]);
  expect(outcome.verdicts['races']?.warning).toContain('no operation is a read');
  expect(JSON.stringify(outcome.history)).toContain('/from-the-environment');
});

it('a call can be held after it has awaited WebCrypto', async () => {
  await scenario({ system }, async (t) => {
    const hold = t.holdCall(1);
    const call = (t.client('anna') as unknown as { login(): { answer(): Promise<unknown> } }).login();
    expect(JSON.stringify(await hold.reached())).toMatch(/open|file|logins/);
    hold.release();
    await call.answer();
  });
});
