/** @module-tag long */

import { expect, it } from 'vitest';
import { prepareTest } from '../../src/runner/run-test.ts';
import { simulate } from '../../src/search/fuzz/execute/simulate.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { daemonModule, expectDaemonVerdict } from './daemon.ts';

const storeDirectory = temporaryFolder('daemon');

it.each(['none', 'memory-only', 'wipes-on-term'] as const)(
  'timed kills give a simulated daemon with the bug %s its verdict',
  (flag) =>
    expectDaemonVerdict(flag, 'kill', { cluster: 'sim', timeLimitS: 16, faultIntervalS: 1, rate: 5, storeDirectory }),
);

it('a shutdown that outlasts the time limit leaves a correct server valid', async () => {
  const options = { system: daemonModule, faults: ['kill:shutdown'], settings: { flag: 'ignores-term' } };
  const { plan, underTest } = (await prepareTest({ ...options, cluster: 'sim', seed: 1, timeLimitS: 4, rate: 5 })).next(
    0,
  );
  expect(await simulate(plan, underTest)).toMatchObject({ failures: [], unknown: null });
});
