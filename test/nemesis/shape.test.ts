/** `--faults` with the name of a shape. */

import { expect, it } from 'vitest';
import { chooseFaults } from '../../src/runner/resolve/extensions.ts';
import { runTest } from '../../src/runner/run-test.ts';
import { simulatedCapabilities } from '../../src/sim/capabilities.ts';
import { readRun } from '../../src/store/read.ts';
import { system as raft } from '../../systems/order/raft/system.ts';
import { temporaryFolder } from '../temporary-folder.ts';

const storeDirectory = temporaryFolder('shapes');

it.each([
  ['kill:all', 5, ['all']],
  ['kill:all', 1, ['one']],
  ['kill:bounce:n2', 3, ['bounce']],
  ['kill:minority', 3, ['one']],
  ['partition:leader', 3, ['primaries']],
  ['partition:ring', 3, []],
])('%s on %i nodes has the shapes %j', async (name, count, expected) => {
  const { kinds } = await chooseFaults([name], raft);
  const nodes = Array.from({ length: count }, (_, i) => `n${i + 1}`);
  expect(kinds[0]?.shapes(nodes, simulatedCapabilities(raft))).toEqual(expected);
});

it('a run injects only that shape, and measures its effect', async () => {
  const asked = { system: 'raft', cluster: 'sim', faults: ['partition:leader'], seed: 1, storeDirectory } as const;
  const { runs, valid } = await runTest({ ...asked, timeLimitS: 12, faultIntervalS: 2, rate: 10 });
  const { history } = await readRun(runs[0]?.directory ?? '');
  const starts = history.filter(({ f, type }) => f.startsWith('start-') && type !== 'invoke');
  expect(valid).toBe(true);
  expect(starts.length).toBeGreaterThan(1);
  for (const { value } of starts) expect(value).toMatchObject({ shape: 'primaries' });
});

it('a wrong name gets the hosts and the shapes', async () => {
  await expect(chooseFaults(['kill:majorty'], raft)).rejects.toThrow(
    /did you mean "majority"\?.*n1, n2, …, leader, one/,
  );
});
